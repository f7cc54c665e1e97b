import type { Clock } from '@tradewind/chassis/clock.ts';
import type { CallGate, Closure } from '../../parts/runtime/call-gate.ts';

/** Beside calls that seem to hang, a trial gets this part of its time, since it may be of one more such call. */
const SHARE_BESIDE_HUNG_CALLS = 1 / 6;

interface TrialParts {
  clock: Clock;
  gate: CallGate;
  closure: Closure;
  /** Whether ordinary calls are kept out too, and not only other suspects. */
  stopsOthers: boolean;
  /** Called once, when other calls may begin again. */
  onEnd(): void;
}

/** The time in which a suspect keeps the other suspects of its process from beginning, or all other calls. */
export class Trial {
  readonly #parts: TrialParts;
  readonly #over = new AbortController();
  #begun: Promise<void> | undefined;

  constructor(parts: TrialParts) {
    this.#parts = parts;
  }

  get isOver(): boolean {
    return this.#over.signal.aborted;
  }

  /**
   * If it stops the others, it waits until each other call has ended, or is `forMs` old and so seems to hang. The trial then lasts for `forMs` at most,
   * so that a suspect that hangs does not hold up its process either.
   */
  begin(forMs: number): Promise<void> {
    return (this.#begun ??= this.#begin(forMs));
  }

  end(): void {
    if (this.isOver) return;
    this.#over.abort();
    this.#parts.closure.open(this.#parts.clock.elapsed());
    this.#parts.onEnd();
  }

  async #begin(forMs: number): Promise<void> {
    const { clock, gate, closure, stopsOthers } = this.#parts;
    const { signal } = this.#over;
    const leftMs = () => (gate.lastBeganAt ?? -Infinity) + forMs - clock.elapsed();
    while (stopsOthers && !this.isOver && leftMs() > 0) {
      const woken = new AbortController();
      await Promise.race([closure.untilCallEnds(), clock.sleep(leftMs(), AbortSignal.any([signal, woken.signal]))]);
      woken.abort();
    }
    const lastsMs = stopsOthers && gate.lastBeganAt !== undefined ? forMs * SHARE_BESIDE_HUNG_CALLS : forMs;
    void clock.sleep(lastsMs, signal).then(() => this.end());
  }
}
