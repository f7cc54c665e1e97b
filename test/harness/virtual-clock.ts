import { sleepBy, type Clock } from '@tradewind/chassis/clock.ts';

declare global {
  /** The test file that runs now, as test/jest/environment.js sets it. */
  var currentTestFile: { hasEnded: boolean } | undefined;
}

interface Timer {
  dueAt: number;
  task: () => void;
}

/**
 * A clock whose time passes only when nothing else is left to do; it then wakes the timers in order, without real
 * waiting. It is for tests on memory adapters, since with real sockets time would run away.
 */
export class VirtualClock implements Clock {
  #now = Date.UTC(2026, 0, 1);
  readonly #timers: Timer[] = [];
  #pumping = false;
  readonly #file = globalThis.currentTestFile;
  readonly #turns: number;

  /** @param turns how many turns of the event loop pass before each timer. Code that uses `setImmediate` needs several. */
  constructor({ turns = 1 } = {}) {
    this.#turns = turns;
  }

  now(): number {
    return this.#now;
  }

  elapsed(): number {
    return this.#now;
  }

  after(ms: number, task: () => void): () => void {
    const timer = { dueAt: this.#now + Math.max(0, ms), task };
    const later = this.#timers.findIndex((each) => each.dueAt > timer.dueAt);
    this.#timers.splice(later < 0 ? this.#timers.length : later, 0, timer);
    this.#pump();
    return () => {
      const index = this.#timers.indexOf(timer);
      if (index >= 0) this.#timers.splice(index, 1);
    };
  }

  sleep(ms: number, signal?: AbortSignal): Promise<void> {
    return sleepBy((delayMs, task) => this.after(delayMs, task), ms, signal);
  }

  /** Waits for `condition`, in virtual time. @throws when it does not come about within `ms`. */
  async until(condition: () => boolean | Promise<boolean>, ms = 60_000): Promise<void> {
    const end = this.#now + ms;
    while (!(await condition())) {
      if (this.#now >= end) throw new Error(`not within ${ms} ms: ${condition.toString()}`);
      await this.sleep(5);
    }
  }

  /**
   * Runs each timer from an immediate, which comes after all pending promises, so each task's consequences precede the
   * next task.
   */
  #pump(): void {
    if (this.#pumping || this.#file?.hasEnded) return;
    this.#pumping = true;
    afterTurns(this.#turns, () => {
      this.#pumping = false;
      const next = this.#timers.shift();
      if (!next) return;
      this.#now = Math.max(this.#now, next.dueAt);
      next.task();
      this.#pump();
    });
  }
}

function afterTurns(turns: number, task: () => void): void {
  setImmediate(turns > 1 ? () => afterTurns(turns - 1, task) : task);
}
