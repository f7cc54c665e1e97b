import { setTimeout as sleep } from 'node:timers/promises';

const LONGEST_SLEEP_MS = 3_600_000;

/** Paces a replay: it keeps the gaps between the original times, divided by `speed`. */
export class ReplayPacer {
  readonly #speed: number;
  #begun: { past: number; now: number } | undefined;

  /** @param speed the speed-up factor; Infinity removes all gaps. */
  constructor(speed: number) {
    this.#speed = speed;
  }

  /** Starts pacing, with this original time as the present. */
  begin(past: number): void {
    this.#begun = { past, now: Date.now() };
  }

  /**
   * Resolves when the original time `past` is due, or at once on `stop`. A time that is out of order is due at once.
   */
  async waitUntilDue(past: number, stop: AbortSignal): Promise<void> {
    if (this.#speed === Infinity) return;
    if (!this.#begun) this.begin(past);
    const { past: from, now } = this.#begun ?? { past, now: Date.now() };
    const due = now + (past - from) / this.#speed;
    for (let left = due - Date.now(); left > 0 && !stop.aborted; left = due - Date.now())
      await sleep(Math.min(left, LONGEST_SLEEP_MS), undefined, { signal: stop }).catch(() => undefined);
  }
}
