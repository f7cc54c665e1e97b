import TinyQueue from 'tinyqueue';
import { drainMicrotasks } from '../system/drain-microtasks.ts';

/** A task in the scheduler's queue. `task` is undefined once it has been cancelled. */
interface ScheduledTask {
  at: number;
  order: number;
  task: (() => void) | undefined;
}

/** The simulation's only source of time: runs one task after another, in the order of their instants. */
export class Scheduler {
  readonly #timers = new TinyQueue<ScheduledTask>([], (a, b) => a.at - b.at || a.order - b.order);
  #order = 0;
  #now = 0;
  #awaited: Promise<unknown> | undefined;

  /** Microseconds since the simulation began. */
  get now(): number {
    return this.#now;
  }

  /** Runs `task` in `us` microseconds; the returned function cancels that. */
  after(us: number, task: () => void): () => void {
    const timer: ScheduledTask = { at: this.#now + Math.max(0, Math.round(us)), order: (this.#order += 1), task };
    this.#timers.push(timer);
    return () => {
      timer.task = undefined;
    };
  }

  /** Jumps forward in time, as for suspended machines. The tasks that become overdue run at once, in their order. */
  skip(us: number): void {
    this.#now += Math.round(us);
  }

  /** Runs no further task until `work` has ended, so that real I/O takes no virtual time. `run` throws its error. */
  standStillFor(work: Promise<unknown>): void {
    this.#awaited = work;
  }

  /** Runs tasks until `done`, or until none is left. Each task has all its consequences before the next one runs. */
  async run(done: () => boolean): Promise<void> {
    await drainMicrotasks();
    while (!done()) {
      const awaited = this.#awaited;
      if (awaited) {
        this.#awaited = undefined;
        await awaited.then(drainMicrotasks);
        continue;
      }
      const next = this.#timers.pop();
      if (!next) return;
      if (!next.task) continue;
      this.#now = Math.max(this.#now, next.at);
      next.task();
      await drainMicrotasks();
    }
  }
}
