import type { Clock } from '../clock.ts';
import type { Wakeup } from '../wakeup.ts';

const PREFIX = 'awaited:';
/** A process that keeps waiting says so at this interval. */
const ANNOUNCE_EVERY_MS = 500;
/** A hint counts for this long. */
const COUNTS_FOR_MS = 3 * ANNOUNCE_EVERY_MS;

/** Whether a channel says that somebody waits. Its hints go to all replicas of a service. */
export function isWaitersChannel(channel: string): boolean {
  return channel.startsWith(PREFIX);
}

/** Knows whether a request in any process waits for the effects of some background work, which may rest otherwise. */
export class HintedWaiters {
  readonly #channel: string;
  readonly #clock: Clock;
  readonly #wakeup: Wakeup;
  #announcedAt = -Infinity;
  #heardAt = -Infinity;

  /** @param work a name that is the same in all processes */
  constructor(work: string, clock: Clock, wakeup: Wakeup) {
    this.#channel = PREFIX + work;
    this.#clock = clock;
    this.#wakeup = wakeup;
  }

  /** Says that a request of this process is waiting. */
  announce(): void {
    const now = this.#clock.elapsed();
    if (now < this.#announcedAt + ANNOUNCE_EVERY_MS) return;
    this.#announcedAt = now;
    this.#wakeup.wake(this.#channel);
  }

  /** Whether somebody may be waiting. That is so too while another process might not say it. Call `listen` first. */
  exist(): boolean {
    return this.#clock.elapsed() < this.#heardAt + COUNTS_FOR_MS || this.#wakeup.expect?.(this.#channel) !== true;
  }

  /** Calls `task` when somebody says that they wait. The returned function unsubscribes. */
  listen(task: () => void): () => void {
    return this.#wakeup.listen(this.#channel, () => {
      this.#heardAt = this.#clock.elapsed();
      task();
    });
  }
}
