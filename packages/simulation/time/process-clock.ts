import type { Clock } from '@tradewind/chassis/clock.ts';

/** Where a clock gets its time and its timers from. */
export interface TimeSource {
  /** Epoch milliseconds. */
  now(): number;
  /** Like `now`, but not affected by faults of the clock. Default: `now`. */
  elapsed?(): number;
  later(us: number, task: () => void): () => void;
}

/** Whole milliseconds, at least one, like Node's timers. */
function timerDelayUs(ms: number): number {
  return Math.max(1, Math.trunc(ms)) * 1_000;
}

/** The `Clock` of one process. */
export function createClock({ now, elapsed = now, later }: TimeSource): Clock {
  return {
    now,
    elapsed,
    after: (ms, task) => later(timerDelayUs(ms), task),
    sleep: (ms, signal) =>
      new Promise((resolve) => {
        if (signal?.aborted) return resolve();
        const wake = (): void => {
          cancel();
          signal?.removeEventListener('abort', wake);
          resolve();
        };
        const cancel = later(timerDelayUs(ms), wake);
        signal?.addEventListener('abort', wake);
      }),
  };
}
