import type { OutgoingTask } from '@tradewind/event-store/port.ts';
import { encodeCommand, encodeEvent } from '@tradewind/contracts/codec.ts';
import type { EnvelopeAttributes } from '@tradewind/messages/codec.ts';
import type { NewEvent, Lineage } from '@tradewind/messages/envelope.ts';
import type { OrderEvent } from '@tradewind/contracts/catalogue.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import { notifications } from '@tradewind/contracts/notifications.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { notifyCustomerMessages } from '../domain/notify-customer.ts';

/** Makes the messages of one decision, all with the same cause. */
export class MessageFactory {
  readonly #stamp: Omit<EnvelopeAttributes, 'id'>;
  readonly #random: Random;

  /** @param cause causation and trace; the correlation id is the order's id. */
  constructor(
    { clock, random }: { clock: Clock; random: Random },
    orderId: string,
    cause: Omit<Lineage, 'correlationid'>,
  ) {
    this.#random = random;
    this.#stamp = {
      ...cause,
      correlationid: orderId,
      source: '/tradewind/orders',
      partitionkey: orderId,
      now: clock.now(),
    };
  }

  events(events: OrderEvent[]): NewEvent[] {
    return events.map((event) => encodeEvent(event, { ...this.#stamp, id: this.#random.id() }));
  }

  /** Notifications to the customer about these events. */
  notifications(events: OrderEvent[]): OutgoingTask[] {
    return notifyCustomerMessages(events).map(({ id, routingKey, command }) => ({
      exchange: notifications.NotifyCustomer.exchange.name,
      routingKey,
      envelope: encodeCommand(command, { ...this.#stamp, id }, streamName.order(command.data.orderId)),
    }));
  }
}
