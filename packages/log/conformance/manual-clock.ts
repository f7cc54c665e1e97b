import { sleepBy, type Clock } from '@tradewind/chassis/clock.ts';

interface ManualTimer {
  at: number;
  task: () => void;
}

/** Time that passes only when a test advances it. */
export class ManualClock implements Clock {
  #now = 0;
  #timers: ManualTimer[] = [];

  now(): number {
    return this.#now;
  }

  elapsed(): number {
    return this.#now;
  }

  after(ms: number, task: () => void): () => void {
    const timer = { at: this.#now + ms, task };
    this.#timers.push(timer);
    return () => {
      this.#timers = this.#timers.filter((each) => each !== timer);
    };
  }

  sleep(ms: number, signal?: AbortSignal): Promise<void> {
    return sleepBy((delayMs, task) => this.after(delayMs, task), ms, signal);
  }

  /** Runs the timers due within `ms` in order, each with all that follows from it. */
  async advance(ms: number): Promise<void> {
    const end = this.#now + ms;
    for (;;) {
      await new Promise((resolve) => setImmediate(resolve));
      const [next] = this.#timers.filter((each) => each.at <= end).sort((a, b) => a.at - b.at);
      if (!next) break;
      this.#timers = this.#timers.filter((each) => each !== next);
      this.#now = Math.max(this.#now, next.at);
      next.task();
    }
    this.#now = end;
  }
}

/** Creates the clock of one process: while it is stopped, no timer fires; when it starts again, all missed ones do. */
export function stoppable(clock: Clock): Clock & { stop(): void; start(): void } {
  let stopped = false;
  const missed: (() => void)[] = [];
  const guarded = (task: () => void) => () => (stopped ? void missed.push(task) : task());
  return {
    now: () => clock.now(),
    elapsed: () => clock.elapsed(),
    after: (ms, task) => clock.after(ms, guarded(task)),
    sleep: (ms, signal) =>
      new Promise((resolve) => {
        void clock.sleep(ms, signal).then(guarded(resolve));
      }),
    stop: () => {
      stopped = true;
    },
    start() {
      stopped = false;
      for (const task of missed.splice(0)) task();
    },
  };
}
