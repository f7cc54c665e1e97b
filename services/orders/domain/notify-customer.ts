import type { CommandOf, OrderEvent } from '@tradewind/contracts/catalogue.ts';

export interface NotifyCustomerMessage {
  id: string;
  routingKey: string;
  command: CommandOf<'NotifyCustomer'>;
}

/** Notifications about these events. The id is the same each time, so that the customer gets one of each kind. */
export function notifyCustomerMessages(events: OrderEvent[]): NotifyCustomerMessage[] {
  return events.flatMap((event): NotifyCustomerMessage[] => {
    switch (event.type) {
      case 'OrderPlaced':
        return [];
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
        const { orderId, customerId, reason } = event.data;
        return [
          {
            id: `${orderId}:notify-cancelled`,
            routingKey: `order.cancelled.${toRoutingWord(customerId)}`,
            command: { type: 'NotifyCustomer', data: { orderId, customerId, kind: 'order-cancelled', reason } },
          },
        ];
      }
    }
  });
}

/** One word of a routing key: with a dot, `order.confirmed.*` would not match it. */
function toRoutingWord(id: string): string {
  return id.replaceAll('.', '_');
}
