import { requireIdempotencyKey } from '@tradewind/chassis/http/idempotency.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { requestInvalid } from '@tradewind/chassis/http/validation.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import {
  defineRoute,
  type Caller,
  type RouteRequest,
  type RouteResponse,
  type Route,
} from '@tradewind/chassis/http/route.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { IdempotentResponses, type RemakeResponse } from '@tradewind/event-store/idempotent-responses.ts';
import type { StoredResponse, EventStore } from '@tradewind/event-store/port.ts';
import { customerId, orderId, productId, quantity } from '@tradewind/contracts/ids.ts';
import { requestMoney, type Switches } from '@tradewind/contracts/switches.ts';
import { z } from 'zod';
import { MAX_LINES } from '../domain/order.ts';
import type { LoadedOrder, Orders } from '../orders.ts';
import { assertMayChooseId, orderIdDescriptions, type CustomerOrderIds } from './order-ids.ts';
import type { PriceCache } from './price-cache.ts';
import { toCause, orderHeaders, toOrderResponse, orderAcceptedSchema, type OrderLocation } from './views.ts';

interface Parts {
  orders: Orders;
  prices: PriceCache;
  store: EventStore;
  clock: Clock;
  random: Random;
  customerOrderIds: CustomerOrderIds;
  orderLocation: OrderLocation;
  switched: Switches;
}

const newOrderLineSchema = (switched: Switches) =>
  z
    .strictObject({
      productId,
      quantity,
      unitPrice: requestMoney(switched).optional().meta({
        description:
          "Default: the product's current price. Only an operator may name another price, such as that of a past order.",
      }),
    })
    .meta({ id: 'NewOrderLine' });

const newOrderSchema = ({ customerOrderIds: rule, switched }: Parts) =>
  z
    .strictObject({
      orderId: orderId.optional().meta({ description: orderIdDescriptions[rule] }),
      customerId: customerId
        .optional()
        .meta({ description: 'The customer who orders. A customer may leave it out, and an operator must give it.' }),
      paymentMethod: z
        .string()
        .regex(/^[A-Za-z0-9][A-Za-z0-9_.:-]{0,63}$/)
        .meta({ description: 'Such as `card-visa`.' }),
      lines: z.array(newOrderLineSchema(switched)).min(1).max(MAX_LINES),
    })
    .meta({ id: 'NewOrder' });

type NewOrder = z.infer<ReturnType<typeof newOrderSchema>>;

export function orderRoutes(parts: Parts): Route[] {
  const answers = new IdempotentResponses(parts.store);
  return [place(parts, answers), cancel(parts, answers)];
}

function place(parts: Parts, answers: IdempotentResponses): Route {
  return defineRoute({
    method: 'POST',
    path: '/orders',
    operationId: 'placeOrder',
    priority: 2,
    summary: 'Place an order, at the current prices.',
    tag: 'Orders',
    audience: 'public',
    roles: ['customer', 'operator'],
    idempotent: true,
    body: newOrderSchema(parts),
    responses: {
      202: {
        description: 'Placed; credit, stock and payment are being secured.',
        schema: orderAcceptedSchema,
        headers: orderHeaders,
      },
    },
    problems: [
      'customer-missing',
      'order-product-unknown',
      'product-repeated',
      'currency-mixed',
      'order-too-large',
      'order-exists',
    ],
    handle: (request) => {
      const customer = resolveCustomerId(request.caller, request.body);
      assertMayPrice(request.caller, request.body);
      return answers.respondOnce(
        requireIdempotencyKey(request),
        parts.clock.now(),
        (keep) => placeOrder(parts, request, customer, keep),
        remakeResponse(parts),
      );
    },
  });
}

async function placeOrder(
  { orders, prices, random, customerOrderIds, orderLocation }: Parts,
  request: RouteRequest<unknown, unknown, NewOrder>,
  customerId: string,
  keep: (response: RouteResponse) => StoredResponse,
): Promise<RouteResponse> {
  const { body } = request;
  assertMayChooseId(customerOrderIds, request.caller, body.orderId);
  const orderId = body.orderId ?? random.id();
  const priced = await prices.find(
    body.lines.map((line) => line.productId),
    request,
  );
  const lines = body.lines.flatMap((line) => {
    const unitPrice = line.unitPrice ?? priced.get(line.productId);
    return unitPrice ? [{ ...line, unitPrice }] : [];
  });
  const answer = (after: LoadedOrder) => toOrderResponse(202, orderId, after, orderLocation);
  const after = await orders.place(
    { orderId, customerId, paymentMethod: body.paymentMethod, lines },
    toCause(request),
    (made) => keep(answer(made)),
  );
  return answer(after);
}

/** Rebuilds the response to a placement or a cancellation for a recovery, from the order as that request left it. */
function remakeResponse({ orders, orderLocation }: Parts): RemakeResponse {
  return async ({ events: [{ partitionkey: orderId }], version }) =>
    toOrderResponse(202, orderId, await orders.loadAt(orderId, version), orderLocation);
}

function cancel(parts: Parts, answers: IdempotentResponses): Route {
  const { orders, clock, orderLocation } = parts;
  return defineRoute({
    method: 'POST',
    path: '/orders/{orderId}/cancel',
    operationId: 'cancelOrder',
    priority: 2,
    summary: 'Cancel an order before it is confirmed.',
    tag: 'Orders',
    audience: 'public',
    roles: ['customer', 'operator'],
    idempotent: true,
    conditional: true,
    params: z.strictObject({ orderId }),
    responses: {
      200: { description: 'It was cancelled before.', schema: orderAcceptedSchema, headers: orderHeaders },
      202: {
        description: 'Cancelled; what was secured for it is being given back.',
        schema: orderAcceptedSchema,
        headers: orderHeaders,
      },
    },
    problems: ['order-unknown', 'order-already-confirmed'],
    async handle(request) {
      const {
        params: { orderId },
        caller,
        checkVersion,
      } = request;
      const owner = caller.role === 'customer' ? caller.customerId : undefined;
      const work = async (keep: (response: RouteResponse) => StoredResponse) => {
        const answer = (after: LoadedOrder, changed: boolean) =>
          toOrderResponse(changed ? 202 : 200, orderId, after, orderLocation);
        const { after, changed } = await orders.cancel(
          orderId,
          { owner, checkVersion },
          toCause(request),
          (after, changed) => keep(answer(after, changed)),
        );
        return answer(after, changed);
      };
      return answers.respondOnce(requireIdempotencyKey(request), clock.now(), work, remakeResponse(parts));
    },
  });
}

/** Returns the order's customer. Customers order for themselves, and an operator names the customer. */
function resolveCustomerId(caller: Caller, { customerId }: NewOrder): string {
  if (caller.role === 'customer') {
    if (customerId !== undefined && customerId !== caller.customerId)
      throw new Problem('forbidden', 'A customer may order for themselves only.');
    return caller.customerId;
  }
  if (customerId === undefined) throw new Problem('customer-missing', 'Say in `customerId` for which customer.');
  return customerId;
}

function assertMayPrice({ role }: Caller, { lines }: NewOrder): void {
  const priced = lines.findIndex(({ unitPrice }) => unitPrice !== undefined);
  if (role === 'customer' && priced !== -1)
    throw requestInvalid([
      { pointer: `/body/lines/${priced}/unitPrice`, detail: 'Only an operator may name a price; leave it out.' },
    ]);
}
