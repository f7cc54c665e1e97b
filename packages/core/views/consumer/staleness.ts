import type { Clock } from '@tradewind/chassis/clock.ts';
import type { LogRecord, Subscription } from '@tradewind/log/port.ts';
import { partitionName } from '../store/port.ts';

/** Tracks the records that a view's consumer has received and not yet folded. A batch that has failed keeps its age. */
export class Staleness {
  /** The consumer's current subscription. */
  subscription: Pick<Subscription, 'assigned'> | undefined;
  readonly #clock: Clock;
  readonly #onFolded: (seconds: number, traceparent: string | undefined) => void;
  /** When the log appended the oldest record that is being handled, by partition. */
  readonly #oldest = new Map<string, number>();

  /** @param onFolded gets the age of each batch's oldest record, once the batch is folded. */
  constructor(clock: Clock, onFolded: (seconds: number, traceparent: string | undefined) => void) {
    this.#clock = clock;
    this.#onFolded = onFolded;
  }

  async track([first]: LogRecord[], fold: () => Promise<void>): Promise<void> {
    if (!first) return fold();
    this.#oldest.set(partitionName(first), first.at);
    await fold();
    this.#oldest.delete(partitionName(first));
    this.#onFolded(this.#secondsSince(first.at), first.envelope.traceparent);
  }

  /** Returns the age of the oldest record, in the partitions that this process still has. */
  seconds(): number {
    const assigned = new Set(this.subscription?.assigned().map(partitionName));
    for (const name of this.#oldest.keys()) if (!assigned.has(name)) this.#oldest.delete(name);
    return this.#secondsSince(Math.min(Infinity, ...this.#oldest.values()));
  }

  #secondsSince(time: number): number {
    return Math.max(0, this.#clock.now() - time) / 1_000;
  }
}
