import { customerId, orderId } from '@tradewind/contracts/ids.ts';
import { Problem, route, z } from 'tradewind';
import { hideOperators } from '../domain/actor.ts';
import { isPlaced, orderSchema, orderStatus } from '../domain/order.ts';
import { renderTimeline } from '../domain/timeline-text.ts';
import { auditEvent, timeline } from '../domain/timeline.ts';
import { auditTrail } from '../views/audit-trail.ts';
import { orderView } from '../views/orders.ts';
import { isStaff, maySee } from './callers.ts';
import { negotiateMediaType } from './media-type.ts';
import { minVersion } from './min-version.ts';
import { orderSources, readOrder } from './read-order.ts';
import { readTrail } from './read-trail.ts';

const ofOneOrder = {
  tag: 'Orders',
  owner: 'customerId',
  params: z.strictObject({ orderId }),
  query: z.strictObject({ minVersion: minVersion.optional() }),
};
const refusals = {
  'order-unknown': {
    status: 404,
    title: 'No such order',
    help: 'Check the id; a customer sees their own orders only. While orders is down, the newest are missing: ask with `minVersion`.',
  },
  'read-model-behind': {
    status: 503,
    title: 'The view does not show that version yet',
    help: 'Send the same request after Retry-After.',
  },
};

export const getOrder = route('GET', '/orders/{orderId}', {
  ...ofOneOrder,
  operationId: 'getOrder',
  summary: 'An order as it stands.',
  priority: 1,
  uses: orderSources,
  answers: { 200: { body: orderSchema, description: 'The order.' } },
  refusals,
  async read(request, context) {
    const { order } = await readOrder(request, context);
    return { status: 200, body: order, version: order.version };
  },
});

const instant = z.iso.datetime({ offset: true });
const orderPage = z
  .object({
    items: z.array(orderSchema),
    nextCursor: z.string().optional().meta({ description: 'For the next page; absent on the last.' }),
  })
  .meta({ id: 'OrderPage' });

/** A range has no row that lacks the field, so this bound leaves out the rows without `OrderPlaced`. */
const EVER = '0001-01-01T00:00:00Z';

export const listOrders = route('GET', '/orders', {
  operationId: 'listOrders',
  summary: "Orders, newest first: a customer's own, or all for an operator.",
  tag: 'Orders',
  uses: [orderView],
  owner: 'customerId',
  query: z.strictObject({
    status: orderStatus.optional(),
    customerId: customerId.optional().meta({ description: "Operators only: this customer's orders." }),
    placedAfter: instant.optional(),
    placedBefore: instant.optional(),
    cursor: z.string().optional().meta({ description: '`nextCursor` of the previous page.' }),
    limit: z.int().min(1).max(100).default(20),
  }),
  answers: { 200: { body: orderPage, description: 'One page.' } },
  refusals: { 'cursor-invalid': 422 },
  async read({ query, caller }, { use }) {
    const { status, customerId, placedAfter = EVER, placedBefore, cursor, limit } = query;
    if (customerId !== undefined && !maySee(caller, { customerId }))
      throw new Problem('forbidden', 'A customer may list their own orders only.');
    const range = { placedAt: { gt: placedAfter, lt: placedBefore } };
    const page = await use(orderView).list({ where: { customerId, status }, sort: '-placedAt', range, cursor, limit });
    return { status: 200, body: { ...page, items: page.items.filter(isPlaced) } };
  },
});

const trailSchema = z.object({ orderId, items: z.array(auditEvent) }).meta({ id: 'AuditTrail' });

export const getOrderEvents = route('GET', '/orders/{orderId}/events', {
  ...ofOneOrder,
  operationId: 'getOrderEvents',
  summary: 'Everything that happened to an order, in every service; readable by people with `Accept: text/plain`.',
  uses: [...orderSources, auditTrail],
  // The trail is read only once the caller has got the order.
  shared: [auditTrail],
  answers: { 200: { body: trailSchema, text: 'text/plain', description: 'The audit trail.' } },
  refusals: { ...refusals, 'not-acceptable': 406 },
  async read(request, context) {
    const type = negotiateMediaType(request.headers['accept']);
    const shown = await readOrder(request, context);
    const whole = timeline(await readTrail(request, shown, context), shown.order);
    const items = isStaff(request.caller) ? whole : hideOperators(whole);
    const body = type === 'text/plain' ? renderTimeline(shown.order, items) : { orderId: shown.order.orderId, items };
    return { status: 200, headers: { vary: 'accept' }, body };
  },
});
