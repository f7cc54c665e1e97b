import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { OrderEvent, RefundEvent } from '@tradewind/contracts/catalogue.ts';
import { decodeEvent, decodeEventName } from '@tradewind/contracts/codec.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import { notifications } from '@tradewind/contracts/notifications.ts';
import { orders } from '@tradewind/contracts/orders.ts';
import { EventWriter } from '@tradewind/declaration/commands/own-events.ts';
import type { OutgoingTask } from '@tradewind/event-store/port.ts';
import type { Envelope, Lineage } from '@tradewind/messages/envelope.ts';
import { notifyCustomerMessages } from '../domain/notify-customer.ts';

/** Makes the events and notifications of one decision about an order, all with the same cause. */
export class MessageFactory extends EventWriter {
  /** @param cause causation and trace; the correlation id is the order's id. */
  constructor(
    runtime: Pick<ServiceRuntime, 'clock' | 'random'>,
    orderId: string,
    cause: Omit<Lineage, 'correlationid'>,
  ) {
    super({ contract: orders, runtime }, orderId, { ...cause, correlationid: orderId });
  }

  /** Builds the notifications to the customer about these events. */
  notifications(events: (OrderEvent | RefundEvent)[]): OutgoingTask[] {
    return notifyCustomerMessages(events).map(({ id, routingKey, command: { type, data } }) => ({
      exchange: notifications[type].exchange.name,
      routingKey,
      envelope: { ...this.message(notifications[type], data, id), subject: streamName.order(data.orderId) },
    }));
  }
}

/**
 * Rebuilds the notifications that were committed with an event, for a recovery. The log does not show whether they were
 * sent.
 */
export function notificationsSentWith(
  event: Envelope,
  runtime: Pick<ServiceRuntime, 'clock' | 'random'>,
): OutgoingTask[] {
  const name = decodeEventName(event);
  if (name !== 'OrderConfirmed' && name !== 'OrderCancelled' && name !== 'OrderRefunded') return [];
  const outcome = decodeEvent<typeof name>(event);
  return new MessageFactory(runtime, outcome.data.orderId, { causationid: event.causationid }).notifications([outcome]);
}
