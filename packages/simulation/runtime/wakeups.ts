import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import type { Scheduler } from '../time/scheduler.ts';
import type { SimulatedProcess } from './process.ts';

interface WakeupListener {
  process: SimulatedProcess;
  task: () => void;
  pending: boolean;
}

const MOST_DELAY_US = 1_500;

/** Simulates hints between processes. As their port allows, they are delayed, merged and sometimes lost. */
export class SimulatedWakeups {
  /** The share of hints that get lost. It is 0 during the set-up. */
  lossRate = 0;
  /** Lets a driver choose further hints that get lost. */
  loses: (hint: string) => boolean = () => false;
  readonly #channels = new Map<string, Set<WakeupListener>>();
  readonly #scheduler: Scheduler;

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
  }

  /** Creates the wakeup of an adapter whose server tells all processes. Its listeners are removed when the process ends. */
  forProcess(process: SimulatedProcess): Wakeup {
    return {
      wake: (channel) => void (process.dead || this.wake(channel)),
      listen: (channel, task) => this.#listen(channel, { process, task, pending: false }),
    };
  }

  /** Extends the wakeup of a process to the others, as the adapters on one database do. It loses none of the process's own hints. */
  connect(process: SimulatedProcess, local: Wakeup): Wakeup {
    const heard = new Set<string>();
    return {
      wake: (channel) => {
        if (process.dead) return;
        process.later(0, () => local.wake(channel));
        this.wake(channel, process);
      },
      listen: (channel, task) => {
        if (!heard.has(channel)) this.#listen(channel, { process, task: () => local.wake(channel), pending: false });
        heard.add(channel);
        return local.listen(channel, task);
      },
    };
  }

  /** @param sender does not get the hint */
  wake(channel: string, sender?: SimulatedProcess): void {
    for (const listener of this.#channels.get(channel) ?? []) {
      if (listener.pending || listener.process === sender) continue;
      const arrive = () => {
        listener.pending = false;
        if (this.#channels.get(channel)?.has(listener)) listener.task();
      };
      listener.pending = this.carry(listener.process, arrive, channel);
    }
  }

  /**
   * Carries one message to a process. Those to one process keep their order.
   * @param hint names the message if it may get lost
   * @returns whether it will arrive
   */
  carry(to: SimulatedProcess, arrive: () => void, hint: string | false): boolean {
    if (hint !== false && (to.delayRandom.next() < this.lossRate || this.loses(hint))) return false;
    const { now } = this.#scheduler;
    to.lastHintAt = Math.max(to.lastHintAt, now + Math.round(to.delayRandom.next() * MOST_DELAY_US));
    to.later(to.lastHintAt - now, arrive);
    return true;
  }

  #listen(channel: string, listener: WakeupListener): () => void {
    const all = this.#channels.get(channel) ?? new Set();
    this.#channels.set(channel, all.add(listener));
    const forget = listener.process.atEnd(() => all.delete(listener));
    return () => (forget(), void all.delete(listener));
  }
}
