import { cursor } from '@tradewind/chassis/http/fields.ts';
import type { Route } from '@tradewind/chassis/http/route.ts';
import { customerId, orderId } from '@tradewind/contracts/ids.ts';
import { defineRoute, Problem, z, type Caller } from 'tradewind';
import { hideOperators } from '../domain/actor.ts';
import { trailAhead } from '../domain/read-ahead.ts';
import { renderTimeline } from '../domain/timeline-text.ts';
import { timeline } from '../domain/timeline.ts';
import type { OrderFilter, ReadModel } from '../read-model/port.ts';
import { negotiateMediaType } from './media-type.ts';
import { orderCursor } from './cursor.ts';
import { minVersion } from './min-version.ts';
import { readOrder, type ReadOrderParts } from './read-order.ts';
import { auditTrailSchema, toOrderBody, orderPageSchema, orderSchema, orderStatusSchema } from './schemas.ts';

export interface OrderRoutesParts extends ReadOrderParts {
  model: ReadModel;
}

const params = z.strictObject({ orderId });
const orderQuery = z.strictObject({ minVersion: minVersion.optional() });
const instant = z.iso.datetime({ offset: true });
const listQuery = z.strictObject({
  status: orderStatusSchema.optional(),
  customerId: customerId.optional().meta({ description: "Operators only: this customer's orders." }),
  placedAfter: instant.optional(),
  placedBefore: instant.optional(),
  cursor: cursor.optional(),
  limit: z.coerce.number().int().min(1).max(100).default(20),
});

export function orderRoutes(parts: OrderRoutesParts): Route[] {
  return [get(parts), list(parts), events(parts)];
}

function get(parts: OrderRoutesParts): Route {
  return defineRoute({
    method: 'GET',
    path: '/orders/{orderId}',
    operationId: 'getOrder',
    priority: 1,
    summary: 'An order as it stands.',
    tag: 'Orders',
    audience: 'public',
    roles: ['customer', 'operator'],
    checksCaller: true,
    params,
    query: orderQuery,
    responses: {
      200: {
        description: 'The order.',
        schema: orderSchema,
      },
    },
    problems: ['order-unknown', 'read-model-behind'],
    async handle({ params: { orderId }, query: { minVersion }, ...request }) {
      const { order } = await readOrder(parts, { ...request, orderId, minVersion });
      const body = toOrderBody(order);
      return { status: 200, headers: { etag: `"${body.version}"` }, body };
    },
  });
}

function list({ model }: OrderRoutesParts): Route {
  return defineRoute({
    method: 'GET',
    path: '/orders',
    operationId: 'listOrders',
    summary: "Orders, newest first: a customer's own, or all for an operator.",
    tag: 'Orders',
    audience: 'public',
    roles: ['customer', 'operator'],
    checksCaller: true,
    query: listQuery,
    responses: { 200: { description: 'One page.', schema: orderPageSchema } },
    problems: ['cursor-invalid'],
    async handle({ query, caller }) {
      const cursor = query.cursor === undefined ? undefined : orderCursor.decode(query.cursor);
      const { orders, next } = await model.list(toOrderFilter(query, caller), cursor, query.limit);
      return {
        status: 200,
        body: { items: orders.map(toOrderBody), ...(next && { nextCursor: orderCursor.encode(next) }) },
      };
    },
  });
}

function toOrderFilter(query: z.infer<typeof listQuery>, caller: Caller): OrderFilter {
  const { status, placedAfter, placedBefore } = query;
  if (caller.role === 'customer' && query.customerId !== undefined && query.customerId !== caller.customerId)
    throw new Problem('forbidden', 'A customer may list their own orders only.');
  const customerId = caller.role === 'customer' ? caller.customerId : query.customerId;
  return {
    ...(customerId !== undefined && { customerId }),
    ...(status && { status }),
    ...(placedAfter !== undefined && { placedAfter: Date.parse(placedAfter) }),
    ...(placedBefore !== undefined && { placedBefore: Date.parse(placedBefore) }),
  };
}

function events(parts: OrderRoutesParts): Route {
  return defineRoute({
    method: 'GET',
    path: '/orders/{orderId}/events',
    operationId: 'getOrderEvents',
    summary: 'Everything that happened to an order, in every service; readable by people with `Accept: text/plain`.',
    tag: 'Orders',
    audience: 'public',
    roles: ['customer', 'operator'],
    checksCaller: true,
    params,
    query: orderQuery,
    responses: {
      200: {
        description: 'The audit trail.',
        schema: auditTrailSchema,
        contentTypes: ['application/json', 'text/plain'],
      },
    },
    problems: ['order-unknown', 'not-acceptable', 'read-model-behind'],
    async handle({ params: { orderId }, query: { minVersion }, ...request }) {
      const type = negotiateMediaType(request.headers['accept']);
      const { order, ahead } = await readOrder(parts, { ...request, orderId, minVersion });
      const whole = timeline(trailAhead(await parts.model.audit(orderId), ahead), order);
      const trail = request.caller.role === 'customer' ? hideOperators(whole) : whole;
      const body = type === 'text/plain' ? renderTimeline(order, trail) : { orderId, items: trail };
      return { status: 200, headers: { vary: 'accept' }, body };
    },
  });
}
