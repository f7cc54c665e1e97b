import { createCursorCodec } from '@tradewind/chassis/http/cursor.ts';
import { cursor } from '@tradewind/chassis/http/fields.ts';
import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { id } from '@tradewind/messages/id.ts';
import { z } from 'zod';
import type { Customers } from '../customers.ts';
import type { Names } from './names.ts';
import { customerSchema, toCustomerBody } from './views.ts';

const PREFIX = streamName.customer('');

/** The pagination cursor of customers, which holds the id of the last one on a page. */
const customerCursor = createCursorCodec<string>({
  write: streamName.customer,
  read: (text) => (text.startsWith(PREFIX) ? id.safeParse(text.slice(PREFIX.length)).data : undefined),
});

const pageSchema = z
  .strictObject({
    items: z.array(customerSchema),
    nextCursor: z.string().optional().meta({ description: 'For the next page; absent on the last.' }),
  })
  .meta({ id: 'CustomerPage' });

export function listRoute({
  customers,
  store,
  names,
}: {
  customers: Customers;
  store: EventStore;
  names: Names;
}): Route {
  return defineRoute({
    method: 'GET',
    path: '/customers',
    operationId: 'listCustomers',
    summary: 'All customers by id, page by page.',
    tag: 'Customers',
    audience: 'public',
    roles: ['operator'],
    query: z.strictObject({ cursor: cursor.optional(), limit: z.coerce.number().int().min(1).max(100).default(50) }),
    responses: { 200: { description: 'One page.', schema: pageSchema } },
    problems: ['cursor-invalid'],
    async handle({ query: { cursor, limit } }) {
      const after = streamName.customer(cursor === undefined ? '' : customerCursor.decode(cursor));
      const ids = (await store.listStreams(PREFIX, after, limit)).map(({ stream }) => stream.slice(PREFIX.length));
      // An order by an unknown customer creates a customer stream with only a rejection. Such streams are not listed.
      const sealed = (await customers.loadAll(ids)).flatMap((each) =>
        each.state.status === 'absent' ? [] : [toCustomerBody(each.stream.slice(PREFIX.length), each)],
      );
      const items = await names.openAll(sealed);
      const last = ids[limit - 1];
      return { status: 200, body: { items, ...(last !== undefined && { nextCursor: customerCursor.encode(last) }) } };
    },
  });
}
