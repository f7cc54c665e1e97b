import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import type { SimulatedProcess } from './process.ts';
import type { Scheduler } from '../time/scheduler.ts';

interface WakeupListener {
  process: SimulatedProcess;
  task: () => void;
  pending: boolean;
}

const LOSS_PROBABILITY = 0.03;

/**
 * Simulates wakeup notifications between processes. As their port allows, they are delayed, merged and sometimes lost.
 */
export class SimulatedWakeups {
  readonly #channels = new Map<string, Set<WakeupListener>>();
  readonly #scheduler: Scheduler;

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
  }

  /** Creates the wakeup adapter of one process. Its listeners are removed when the process ends. */
  forProcess(process: SimulatedProcess): Wakeup {
    const mine = new Set<() => void>();
    process.atEnd(() => {
      for (const stop of mine) stop();
    });
    return {
      wake: (channel) => {
        if (!process.dead) this.wake(channel);
      },
      listen: (channel, task) => {
        const listener: WakeupListener = { process, task, pending: false };
        const all = this.#channels.get(channel) ?? new Set();
        this.#channels.set(channel, all.add(listener));
        const stop = (): void => void all.delete(listener);
        mine.add(stop);
        return () => {
          stop();
          mine.delete(stop);
        };
      },
    };
  }

  wake(channel: string): void {
    for (const listener of this.#channels.get(channel) ?? []) {
      const { process, task } = listener;
      const late = process.delayRandom.next();
      if (listener.pending || late < LOSS_PROBABILITY) continue;
      listener.pending = true;
      this.#scheduler.after(late * 1_500, () => {
        listener.pending = false;
        if (!process.dead && !process.paused && this.#channels.get(channel)?.has(listener) === true) task();
      });
    }
  }
}
