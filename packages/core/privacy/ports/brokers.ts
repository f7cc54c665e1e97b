import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { hideTexts, withoutTexts } from '@tradewind/chassis/private-texts.ts';
import type { HandlingFailure, ParkingLot } from '@tradewind/log/parking/port.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import type { Replace } from '@tradewind/messages/personal.ts';
import type { Delivery, DeliveryOutcome, Tasks } from '@tradewind/tasks/port.ts';
import { textsIn } from '../mentions.ts';
import { valuesOf, type PersonalMessages } from '../personal-messages.ts';
import type { Sealer } from '../sealer.ts';

type Carrier = { envelope: Envelope };

/**
 * Decorates the log, the work queue and the parking lot, so that they hold personal values only encrypted. Personal
 * values are also removed from the reason for which a message is parked or dead-lettered, since an error may quote
 * them.
 */
export class SealedBrokers {
  readonly #messages: PersonalMessages;
  readonly #sealer: Sealer;
  /** The encrypted form of each envelope that was decrypted. */
  readonly #stored = new WeakMap<Envelope, Envelope>();

  constructor(messages: PersonalMessages, sealer: Sealer) {
    this.#messages = messages;
    this.#sealer = sealer;
  }

  sealLog(log: Log): Pick<Log, 'publish' | 'read'> {
    return {
      publish: async (topic, messages, options) => log.publish(topic, await this.#seal(messages), options),
      read: async (...place) => this.#open(await log.read(...place)),
    };
  }

  openBatches(subscribe: Log['subscribe']): Log['subscribe'] {
    return (options, handle) => subscribe(options, (batch) => this.#open(batch).then(handle));
  }

  sealPublish(publish: Tasks['publish']): Tasks['publish'] {
    return (messages) => this.#seal(messages).then(publish);
  }

  openDeliveries(consume: Tasks['consume']): Tasks['consume'] {
    return (queue, options, handle) => consume(queue, options, (each) => this.#deliver(each, handle));
  }

  /** The admin routes show a parked record encrypted, as the log has it. Only its handler gets it decrypted. */
  sealLot(lot: ParkingLot): ParkingLot {
    const claimed = new Map<string, Envelope>();
    const release = (group: string, id: string) => {
      const envelope = claimed.get(`${group} ${id}`);
      claimed.delete(`${group} ${id}`);
      return envelope;
    };
    return {
      ...lot,
      park: async (group, { record, failure, ...arrival }) => {
        const envelope = this.#stored.get(record.envelope) ?? record.envelope;
        const [sealed = record] = await this.#seal([{ ...record, envelope }]);
        const cleared = failure && { failure: this.#cleared(failure, record.envelope) };
        return lot.park(group, { ...arrival, record: sealed, ...cleared });
      },
      claim: async (group, holder, options) => {
        const records = await this.#open(await lot.claim(group, holder, options));
        for (const { id, envelope } of records) claimed.set(`${group} ${id}`, envelope);
        return records;
      },
      markHandled: (group, id) => (release(group, id), lot.markHandled(group, id)),
      fail: (group, id, failure) => lot.fail(group, id, this.#cleared(failure, release(group, id))),
    };
  }

  async #deliver(sealed: Delivery, handle: (delivery: Delivery) => Promise<DeliveryOutcome>): Promise<DeliveryOutcome> {
    let delivery: Delivery;
    try {
      [delivery = sealed] = await this.#open([sealed]);
    } catch (error) {
      const reason = errorMessage(error);
      const isOutage = error instanceof CodedError && error.canRetry;
      return isOutage ? { type: 'retry', reason, uncounted: true } : { type: 'dead', reason };
    }
    const { envelope } = delivery;
    const outcome = await handle(delivery).catch((error: unknown) => {
      const hidden = this.#sealer.known.hideInError(error);
      throw envelope === sealed.envelope ? hidden : withoutTexts(hidden, this.#valuesIn(envelope));
    });
    return outcome.type === 'done' ? outcome : this.#cleared(outcome, envelope);
  }

  #cleared<Failure extends Pick<HandlingFailure, 'reason'>>(failure: Failure, envelope: Envelope | undefined): Failure {
    const reason = this.#sealer.known.hideIn(failure.reason);
    return { ...failure, reason: envelope ? hideTexts(reason, this.#valuesIn(envelope)) : reason };
  }

  #valuesIn(envelope: Envelope): unknown[] {
    return valuesOf((replace) => this.#messages.replace(envelope, replace)).flatMap(({ value }) => textsIn(value));
  }

  #seal<Item extends Carrier>(items: Item[]): Promise<Item[]> {
    return this.#sealer.seal((replace) => this.#replace(items, replace));
  }

  async #open<Item extends Carrier>(items: Item[]): Promise<Item[]> {
    const opened = await this.#sealer.open((replace) => this.#replace(items, replace));
    for (const [at, item] of items.entries())
      if (opened[at] && opened[at] !== item) this.#stored.set(opened[at].envelope, item.envelope);
    return opened;
  }

  #replace<Item extends Carrier>(items: Item[], replace: Replace): Item[] {
    return items.map((item) => {
      const envelope = this.#messages.replace(item.envelope, replace);
      return envelope === item.envelope ? item : { ...item, envelope };
    });
  }
}
