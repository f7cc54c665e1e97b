import { sleepBy, type Clock } from '../clock.ts';

/** Node's longest timer. A longer one would fire at once. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/** The system clock and Node's timers. */
export const systemClock: Clock = {
  now: () => Date.now(),
  elapsed: () => Math.floor(performance.now()),

  sleep: (ms, signal) => sleepBy(systemClock.after, ms, signal),

  after(ms, task) {
    let timer: NodeJS.Timeout;
    const arm = (left: number): void => {
      // After the machine slept, the time left may be negative, which Node warns about.
      const step = Math.max(0, Math.min(left, MAX_TIMER_MS));
      timer = setTimeout(() => (left > step ? arm(left - step) : task()), step);
    };
    arm(ms);
    return () => clearTimeout(timer);
  },
};
