import type { Clock } from '@tradewind/chassis/clock.ts';

/** The source of a simulated clock's time and timers. */
export interface TimeSource {
  /** Returns the time in epoch milliseconds. */
  now(): number;
  /** Like `now`, but not affected by faults of the clock. Default: `now`. */
  elapsed?(): number;
  later(us: number, task: () => void): () => void;
}

/** Converts a delay to microseconds, rounded as Node's timers do: to whole milliseconds, and at least one. */
function timerDelayUs(ms: number): number {
  return Math.max(1, Math.trunc(ms)) * 1_000;
}

/** Creates the `Clock` of one simulated process. */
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
