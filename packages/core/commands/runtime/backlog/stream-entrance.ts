import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Backlogs } from '@tradewind/event-store/backlog.ts';
import type { Delivery, DeliveryOutcome } from '@tradewind/tasks/port.ts';
import { findStreamPlace } from './stream-place.ts';

/** A message waits this long for the one before it in this process. After that a row is cheaper than its place in the prefetch. */
const WAITS_FOR_EARLIER_MS = 250;

interface Options {
  queue: string;
  store: Pick<Backlogs, 'hasStreamInBacklog'>;
  clock: Clock;
  /** Whether this process knows that the backlog has no rows. */
  isEmpty(): boolean;
}

/** Is told whether the message may be called without a row, as far as its stream is concerned. */
type Receive = (isClear: boolean) => Promise<DeliveryOutcome>;

/** Keeps a message from passing the earlier commands of its stream that this process has in hand, or that have rows. */
export class StreamEntrance {
  readonly #options: Options;
  /** The handling of the last message of each stream, until it is settled. */
  readonly #last = new Map<string, Promise<unknown>>();

  constructor(options: Options) {
    this.#options = options;
  }

  admit({ envelope }: Delivery, receive: Receive): Promise<DeliveryOutcome> {
    const place = findStreamPlace(envelope);
    if (!place?.isSerial) return receive(true);
    const { stream, isGuessed } = place;
    // No later command names one whose stream is guessed, so only a row can hold those back.
    const handling = isGuessed ? receive(false) : this.#isClear(stream).then(receive);
    const forget = () => void (this.#last.get(stream) === settled && this.#last.delete(stream));
    const settled = handling.then(forget, forget);
    this.#last.set(stream, settled);
    return handling;
  }

  async #isClear(stream: string): Promise<boolean> {
    const { queue, store, isEmpty } = this.#options;
    const earlier = this.#last.get(stream);
    if (earlier && !(await this.#endsSoon(earlier))) return false;
    return isEmpty() || !(await store.hasStreamInBacklog(queue, stream).catch(() => true));
  }

  #endsSoon(earlier: Promise<unknown>): Promise<boolean> {
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const cancel = this.#options.clock.after(WAITS_FOR_EARLIER_MS, () => resolve(false));
    void earlier.then(() => resolve(true));
    return promise.finally(cancel);
  }
}
