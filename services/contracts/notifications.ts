import { contract } from '@tradewind/messages/contract.ts';
import { money } from '@tradewind/messages/money.ts';
import { z } from 'zod';
import { customerId, orderId, refundId } from './ids.ts';

const exchange = { name: 'tradewind.notifications', kind: 'topic' } as const;
const routingKey = {
  template: 'order.{outcome}.{customer}',
  parameters: {
    outcome: { enum: ['confirmed', 'cancelled', 'refunded'], description: 'What became of the order.' },
    customer: { description: 'Customer id as one word: dots become underscores.' },
  },
};

export const notifications = contract('notifications', {
  commands: {
    NotifyCustomer: {
      type: 'tradewind.notification.send',
      schema: z.strictObject({
        orderId,
        customerId,
        kind: z.enum(['order-confirmed', 'order-cancelled']),
        total: money.optional(),
        reason: z.string().max(500).optional(),
      }),
      summary: 'Notify the customer; sent to the topic exchange.',
      exchange,
      routingKey,
    },
    NotifyRefund: {
      schema: z.strictObject({ refundId, orderId, customerId, amount: money }),
      summary: 'Tell the customer of a refund; sent to the topic exchange.',
      exchange,
      routingKey,
    },
  },
  events: {
    CustomerNotified: {
      schema: z.strictObject({
        orderId,
        customerId,
        kind: z.enum(['order-confirmed', 'order-cancelled', 'order-refunded']),
        refundId: refundId.optional(),
        subject: z.string(),
        text: z.string(),
        at: z.iso.datetime(),
      }),
      summary: 'The customer was told this. After a recovery, an order or a refund may have a second such event.',
    },
  },
});

/** The queue in which the notifications about orders wait. */
export const notificationsQueue = 'notifications.orders';
export const refundNotificationsQueue = 'notifications.refunds';
