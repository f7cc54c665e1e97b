import type { Clock } from '@tradewind/chassis/clock.ts';
import type { GroupLag, Log } from '@tradewind/log/port.ts';
import { lagIn } from '@tradewind/log/total-lag.ts';

interface Parts {
  log: Pick<Log, 'lag'>;
  clock: Clock;
  group: string;
  topics?: readonly string[];
}

/**
 * Knows up to what time a consumer group has read the log. After an outage, a tick must not overtake the event that has
 * ended its schedule meanwhile.
 */
export class ReadProgress {
  readonly #parts: Parts;
  #readUntil = -Infinity;
  /** The ends of the partitions at some time, which the group has yet to reach. */
  #goal: { at: number; ends: GroupLag[] } | undefined;
  #asking: Promise<void> | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Returns a time, in epoch milliseconds, before which the group has handled all that the log got. */
  async readUntil(): Promise<number> {
    await (this.#asking ??= this.#ask().finally(() => (this.#asking = undefined)));
    return this.#readUntil;
  }

  async #ask(): Promise<void> {
    const { log, clock, group, topics } = this.#parts;
    const present = { at: clock.now(), ends: await lagIn(log, group, topics) };
    const isReached = ({ topic, partition, next }: GroupLag) =>
      !present.ends.some((each) => each.topic === topic && each.partition === partition && each.committed < next);
    const reached = [present, this.#goal].find((goal) => goal?.ends.every(isReached));
    if (reached) this.#readUntil = reached.at;
    if (reached || !this.#goal) this.#goal = present;
  }
}
