import { customerId } from '@tradewind/contracts/ids.ts';
import { notifications } from '@tradewind/contracts/notifications.ts';
import { Problem, route, view, z } from 'tradewind';
import { keyOf } from './domain/notification.ts';

const row = notifications.CustomerNotified.definition.schema;

/** What each customer was told. */
export const inbox = view('inbox', {
  from: [notifications],
  row,
  key: (notification) => keyOf(notification),
  by: ['customerId'],
  sort: ['at'],
  on: { CustomerNotified: (first, notification) => first ?? notification },
});

export const list = route('GET', '/notifications', {
  operationId: 'listNotifications',
  summary: "What customers were told, newest first: a customer's own, or all for an operator.",
  roles: ['customer', 'operator'],
  owner: 'customerId',
  uses: [inbox],
  query: z.strictObject({
    customerId: customerId.optional().meta({ description: "Operators only: this customer's notifications." }),
    cursor: z.string().optional().meta({ description: '`nextCursor` of the previous page.' }),
    limit: z.coerce.number().int().min(1).max(100).default(20),
  }),
  answers: {
    200: {
      description: 'One page.',
      body: z
        .strictObject({
          items: z.array(row),
          nextCursor: z.string().optional().meta({ description: 'For the next page; absent on the last.' }),
        })
        .meta({ id: 'NotificationPage' }),
    },
  },
  refusals: { 'cursor-invalid': 422 },
  async read({ query: { customerId, cursor, limit }, caller }, { use }) {
    if (caller.roles.includes('customer') && (customerId ?? caller.id) !== caller.id)
      throw new Problem('forbidden', 'A customer may see their own notifications only.');
    return { status: 200, body: await use(inbox).list({ where: { customerId }, sort: '-at', cursor, limit }) };
  },
});
