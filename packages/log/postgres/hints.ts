import type { Broadcast } from '@tradewind/chassis/postgres/shared/pool.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import { partitionChannel } from '../group/member.ts';
import type { PlacedRecord } from '../message.ts';
import type { SubscribeOptions } from '../port.ts';

/** Marks a hint about records for which no `isUrgent` is true. */
const QUIET = 'quiet ';
/** The prefix of the channels in this process that carry only the hints without `QUIET`. */
const URGENT = 'urgent ';

/** Wakes the members of groups: those in this process directly, and those in others by a notification of the server. */
export class LogHints {
  readonly #local: Wakeup;
  readonly #send: Broadcast['send'];
  /** The subscriptions with `isUrgent`, by group. All processes of a system have the same. */
  readonly #choosy = new Map<string, SubscribeOptions>();
  readonly #held = new Set<string>();

  constructor(local: Wakeup, send: Broadcast['send']) {
    this.#local = local;
    this.#send = send;
  }

  /** Returns the wakeups for a member of a subscription, or for a publisher. */
  wakeupFor(subscription?: SubscribeOptions): Wakeup {
    if (subscription?.isUrgent) this.#choosy.set(subscription.group, subscription);
    const prefix = subscription?.isUrgent ? URGENT : '';
    return {
      wake: (channel) => this.#tell(channel),
      listen: (channel, task) => this.#local.listen(prefix + channel, task),
    };
  }

  /**
   * Tells of records that a store has just committed.
   * @param holdsQuiet keeps the hints that are not urgent until the next `flush`, or the next call without this option
   */
  announce(topic: string, records: PlacedRecord[], holdsQuiet = false): void {
    const choosy = [...this.#choosy.values()].filter(({ topics }) => topics.includes(topic));
    const isUrgent = ({ envelope }: PlacedRecord) => choosy.some((subscription) => subscription.isUrgent?.(envelope));
    for (const [partition, own] of Map.groupBy(records, (each) => each.partition)) {
      const channel = partitionChannel({ topic, partition });
      if (choosy.length === 0 || own.some(isUrgent)) this.#tell(channel);
      else this.#held.add(QUIET + channel);
    }
    if (!holdsQuiet) this.flush();
  }

  /** Gives the hints that `announce` has held back. */
  flush(): void {
    for (const hint of this.#held) this.#tell(hint);
    this.#held.clear();
  }

  /** Passes on a hint. @param before is called with its channel first. */
  receive(hint: string, before?: (channel: string) => void): void {
    const isQuiet = hint.startsWith(QUIET);
    const channel = isQuiet ? hint.slice(QUIET.length) : hint;
    before?.(channel);
    this.#local.wake(channel);
    if (!isQuiet) this.#local.wake(URGENT + channel);
  }

  #tell(hint: string): void {
    this.receive(hint);
    this.#send([hint]);
  }
}
