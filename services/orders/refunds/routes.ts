import { formatCaller } from '@tradewind/chassis/http/caller.ts';
import { textLine } from '@tradewind/chassis/http/fields.ts';
import { requireIdempotencyKey } from '@tradewind/chassis/http/idempotency.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import { defineRoute, type Route, type RouteResponse } from '@tradewind/chassis/http/route.ts';
import { decodeEvent } from '@tradewind/contracts/codec.ts';
import { orderId, productId, quantity } from '@tradewind/contracts/ids.ts';
import { orders } from '@tradewind/contracts/orders.ts';
import { STAFF } from '@tradewind/contracts/staff.ts';
import { assertCorrectionsOn, switches, switchProblems } from '@tradewind/contracts/switches.ts';
import type { PartContext } from '@tradewind/declaration/part.ts';
import { part } from '@tradewind/declaration/parts/custom.ts';
import { keepRefusal } from '@tradewind/declaration/routes/keep-refusal.ts';
import { IdempotentResponses } from '@tradewind/event-store/idempotent-responses.ts';
import type { StoredResponse } from '@tradewind/event-store/port.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import { money } from '@tradewind/messages/money.ts';
import { z } from 'zod';
import { MAX_LINES } from '../domain/order.ts';
import { refundableLines, requestRefund } from '../domain/refund.ts';
import { problems } from '../http/problems.ts';
import { toCause } from '../http/views.ts';
import { MessageFactory } from '../messaging/message-factory.ts';
import { orderSaga } from '../saga/saga.ts';
import { loadRefunds } from './load.ts';

/** How long a refund waits for the last steps of an order that was confirmed a moment ago. */
const SETTLING = { polls: 20, everyMs: 100 };

const newRefundSchema = z
  .strictObject({
    lines: z
      .array(z.strictObject({ productId, quantity }))
      .min(1)
      .max(MAX_LINES)
      .optional()
      .meta({ description: 'Default: all that is not refunded yet.' }),
    restock: z.boolean().optional().meta({ description: 'Whether the units can be sold again. Default: they can.' }),
    reason: textLine(200).optional().meta({ description: 'The customer can read it.' }),
  })
  .meta({ id: 'NewRefund' });

const requested = orders.RefundRequested.definition.schema;
const refundSchema = requested
  .extend({
    status: z.enum(['pending', 'refunded', 'rejected']),
    detail: z.string().optional().meta({ description: 'Why it was rejected.' }),
  })
  .meta({ id: 'Refund' });

const refundsSchema = z
  .strictObject({
    orderId,
    items: z.array(refundSchema).meta({ description: 'Oldest first.' }),
    refunded: money.meta({ description: 'What has gone back so far.' }),
    refundable: z
      .array(requested.shape.lines.element)
      .meta({ description: 'The units that a further refund may have.' }),
  })
  .meta({ id: 'OrderRefunds' });

const common = {
  path: '/orders/{orderId}/refunds',
  tag: 'Orders',
  audience: 'public',
  params: z.strictObject({ orderId }),
} as const;

export const refundRoutes = part({
  uses: [switches, orderSaga],
  create: (context) => ({ routes: [refund(context), list(context)], problems: switchProblems }),
});

function refund(context: PartContext): Route {
  const { store, runtime, use } = context;
  const answers = new IdempotentResponses(store);
  return defineRoute({
    ...common,
    method: 'POST',
    operationId: 'refundOrder',
    summary: 'Refund a confirmed order, wholly or some units. Needs `CORRECTIONS=true`.',
    roles: ['operator'],
    idempotent: true,
    body: newRefundSchema.optional(),
    responses: { 202: { description: 'Accepted; the provider is being asked to pay it.', schema: refundSchema } },
    problems: [
      'order-unknown',
      'order-not-settled',
      'order-not-refundable',
      'product-repeated',
      'refund-too-large',
      'corrections-off',
    ],
    handle(request) {
      const { orderId } = request.params;
      const wanted = {
        ...request.body,
        restock: request.body?.restock ?? true,
        by: formatCaller(request.caller),
      };
      const work = async (keep: (response: RouteResponse) => StoredResponse) => {
        assertCorrectionsOn(use(switches), 'A refund');
        const response = await retryOnConflict(runtime, async () => {
          const { order, ...place } = await loadRefunds(store, orderId);
          if (!order) throw unknown(orderId);
          const event = requestRefund(wanted, order);
          await waitUntilSettled(context, orderId);
          const accepted = toAccepted(event);
          const events = new MessageFactory(runtime, orderId, toCause(request)).events([event]);
          await store.append([{ ...place, events }], { response: keep(accepted) });
          return accepted;
        }).catch((error: unknown) =>
          keepRefusal(error, {
            store,
            keep,
            problems,
            requestId: request.requestId,
            codes: ['order-not-settled', 'refund-too-large'],
          }),
        );
        if (response === 'already-handled') throw new Error('a request has no inbox row');
        return response;
      };
      return answers.respondOnce(requireIdempotencyKey(request), runtime.clock.now(), work, ({ events: [event] }) =>
        toAccepted(decodeEvent<'RefundRequested'>(event)),
      );
    },
  });
}

function toAccepted({ data }: { data: object }): RouteResponse {
  return { status: 202, body: { ...data, status: 'pending' } };
}

/**
 * Waits until the order's own saga has used the credit and sold the stock, since a refund can return them only then.
 * @throws Refusal `order-not-settled`
 */
async function waitUntilSettled({ use, runtime }: PartContext, orderId: string): Promise<void> {
  for (let poll = 0; (await use(orderSaga).load(orderId)).status !== 'ended'; poll += 1) {
    if (poll === SETTLING.polls)
      throw new Refusal(
        'order-not-settled',
        `The saga of order ${orderId} has not ended yet: ask again later, with a new key.`,
      );
    await runtime.clock.sleep(SETTLING.everyMs);
  }
}

function list({ store }: PartContext): Route {
  return defineRoute({
    ...common,
    method: 'GET',
    operationId: 'listRefunds',
    summary: 'The refunds of an order, and what is left to refund.',
    roles: ['customer', 'operator'],
    responses: { 200: { description: 'All of them.', schema: refundsSchema } },
    problems: ['order-unknown'],
    async handle({ params: { orderId }, caller }) {
      const { order } = await loadRefunds(store, orderId);
      if (!order || (caller.role === 'customer' && caller.customerId !== order.placed.customerId))
        throw unknown(orderId);
      const amount = order.refunds.reduce(
        (sum, each) => (each.status === 'refunded' ? sum + each.amount.amount : sum),
        0,
      );
      const refunded = { ...order.placed.total, amount };
      const items = caller.role === 'customer' ? order.refunds.map((each) => ({ ...each, by: STAFF })) : order.refunds;
      return { status: 200, body: { orderId, items, refunded, refundable: refundableLines(order) } };
    },
  });
}

function unknown(orderId: string): Problem {
  return new Problem('order-unknown', `There is no order ${orderId}.`);
}
