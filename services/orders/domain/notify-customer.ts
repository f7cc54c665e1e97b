import type { CommandOf, OrderEvent, RefundEvent } from '@tradewind/contracts/catalogue.ts';
import { BY_THE_SHOP } from './cancel-reason.ts';

export interface NotifyCustomerMessage {
  id: string;
  routingKey: string;
  command: CommandOf<'NotifyCustomer' | 'NotifyRefund'>;
}

/** Builds the notifications for these events. Their ids are deterministic, so that the customer gets each once. */
export function notifyCustomerMessages(events: (OrderEvent | RefundEvent)[]): NotifyCustomerMessage[] {
  return events.flatMap((event): NotifyCustomerMessage[] => {
    switch (event.type) {
      case 'OrderPlaced':
      case 'RefundRequested':
      case 'RefundRejected':
        return [];
      case 'OrderRefunded': {
        const { data } = event;
        const routingKey = `order.refunded.${toRoutingWord(data.customerId)}`;
        return [{ id: `${data.refundId}:notify`, routingKey, command: { type: 'NotifyRefund', data } }];
      }
      case 'OrderConfirmed': {
        const { orderId, customerId, total } = event.data;
        return [
          {
            id: `${orderId}:notify-confirmed`,
            routingKey: `order.confirmed.${toRoutingWord(customerId)}`,
            command: { type: 'NotifyCustomer', data: { orderId, customerId, kind: 'order-confirmed', total } },
          },
        ];
      }
      case 'OrderCancelled': {
        const { orderId, customerId, reason, detail } = event.data;
        // The reason is omitted if the shop cancelled, since the customer has not asked for that.
        const why = detail === BY_THE_SHOP ? {} : { reason };
        return [
          {
            id: `${orderId}:notify-cancelled`,
            routingKey: `order.cancelled.${toRoutingWord(customerId)}`,
            command: { type: 'NotifyCustomer', data: { orderId, customerId, kind: 'order-cancelled', ...why } },
          },
        ];
      }
    }
  });
}

/** Makes an id one word of a routing key. With a dot in it, `order.confirmed.*` would not match. */
function toRoutingWord(id: string): string {
  return id.replaceAll('.', '_');
}
