import { sleepBy, type Clock } from '../clock.ts';

/** Node's longest timer. A longer one would fire at once. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/** The system clock and Node's timers. */
export const systemClock: Clock = {
  now: () => Date.now(),
  elapsed: () => Math.floor(performance.now()),

  sleep: (ms, signal) => sleepBy(systemClock.after, ms, signal),

  after(ms, task) {
    if (ms > MAX_TIMER_MS) return afterLong(ms, task);
    // After the machine slept, the time left may be negative, which Node warns about.
    const timer = setTimeout(task, Math.max(0, ms));
    return () => clearTimeout(timer);
  },
};

function afterLong(ms: number, task: () => void): () => void {
  let cancel = systemClock.after(MAX_TIMER_MS, () => (cancel = systemClock.after(ms - MAX_TIMER_MS, task)));
  return () => cancel();
}
