import { cursor } from '@tradewind/chassis/http/fields.ts';
import type { Route } from '@tradewind/chassis/http/route.ts';
import { customerId, orderId, refundId, toRefundId } from '@tradewind/contracts/ids.ts';
import { defineRoute, Problem, z, type Caller } from 'tradewind';
import type { Notification } from '../domain/notification.ts';
import type { NotificationModel } from '../model/port.ts';
import { notificationCursor } from './cursor.ts';

const listQuery = z.strictObject({
  customerId: customerId.optional().meta({ description: "Operators only: this customer's notifications." }),
  cursor: cursor.optional(),
  limit: z.coerce.number().int().min(1).max(100).default(20),
});

const notificationPageSchema = z
  .strictObject({
    items: z.array(
      z.strictObject({
        orderId,
        customerId,
        kind: z.enum(['order-confirmed', 'order-cancelled', 'order-refunded']),
        refundId: refundId.optional(),
        subject: z.string(),
        text: z.string(),
        at: z.iso.datetime(),
      }),
    ),
    nextCursor: z.string().optional().meta({ description: 'For the next page; absent on the last.' }),
  })
  .meta({ id: 'NotificationPage' });

export function notificationRoutes(model: NotificationModel): Route[] {
  return [
    defineRoute({
      method: 'GET',
      path: '/notifications',
      operationId: 'listNotifications',
      summary: "What customers were told, newest first: a customer's own, or all for an operator.",
      tag: 'Notifications',
      audience: 'public',
      roles: ['customer', 'operator'],
      checksCaller: true,
      query: listQuery,
      responses: { 200: { description: 'One page.', schema: notificationPageSchema } },
      problems: ['cursor-invalid'],
      async handle({ query: { cursor, limit, ...wanted }, caller }) {
        const customerId = resolveCustomerFilter(wanted.customerId, caller);
        const after = cursor === undefined ? undefined : notificationCursor.decode(cursor);
        const { notifications, next } = await model.list(customerId === undefined ? {} : { customerId }, after, limit);
        const items = notifications.map(toBody);
        return { status: 200, body: { items, ...(next && { nextCursor: notificationCursor.encode(next) }) } };
      },
    }),
  ];
}

function toBody({ at, ...rest }: Notification) {
  const [kind, refund] = rest.kind.split('~');
  return {
    ...rest,
    kind,
    ...(refund && { refundId: toRefundId(rest.orderId, Number(refund)) }),
    at: new Date(at).toISOString(),
  };
}

function resolveCustomerFilter(wanted: string | undefined, caller: Caller): string | undefined {
  if (caller.role !== 'customer') return wanted;
  if (wanted !== undefined && wanted !== caller.customerId)
    throw new Problem('forbidden', 'A customer may see their own notifications only.');
  return caller.customerId;
}
