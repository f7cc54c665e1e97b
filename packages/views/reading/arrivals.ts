import type { Clock } from '@tradewind/chassis/clock.ts';

/** The polling interval of a waiting read. Another process may fold the stream, and that wakes nothing here. */
const POLL_INTERVAL_MS = 50;

/** Lets reads wait for a stream, and wakes them as soon as this process has folded events of it. */
export class Arrivals {
  readonly #clock: Clock;
  readonly #waiting = new Map<string, Set<AbortController>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Polls `arrived` until it returns true.
   * @returns false if it has not within `ms`
   */
  async waitFor(stream: string, ms: number, arrived: () => Promise<boolean>): Promise<boolean> {
    const until = this.#clock.elapsed() + ms;
    for (;;) {
      const woken = new AbortController();
      const all = (this.#waiting.get(stream) ?? new Set<AbortController>()).add(woken);
      this.#waiting.set(stream, all);
      try {
        if (await arrived()) return true;
        const left = until - this.#clock.elapsed();
        if (left <= 0) return false;
        await this.#clock.sleep(Math.min(left, POLL_INTERVAL_MS), woken.signal);
      } finally {
        all.delete(woken);
        if (all.size === 0) this.#waiting.delete(stream);
      }
    }
  }

  notify(stream: string): void {
    for (const woken of this.#waiting.get(stream) ?? []) woken.abort();
  }
}
