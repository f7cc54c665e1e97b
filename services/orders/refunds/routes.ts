import { orderId } from '@tradewind/contracts/ids.ts';
import { orders } from '@tradewind/contracts/orders.ts';
import { STAFF } from '@tradewind/contracts/staff.ts';
import { money, part, Refusal, route, textLine, z } from 'tradewind';
import { MAX_LINES, order, type Order } from '../domain/order.ts';
import { linesToRefund, refundableLines, refunding, refunds, units } from '../domain/refund.ts';
import { problems, refusalsOf } from '../http/problems.ts';
import { orderSaga } from '../saga/saga.ts';

/** How long a refund waits for the last steps of an order that was confirmed a moment ago. */
const SETTLING = { polls: 20, everyMs: 100 };

const params = z.strictObject({ orderId });

const newRefundSchema = z
  .strictObject({
    lines: z
      .array(units)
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

/** Waits until an order's own saga has used the credit and sold the stock, since a refund can return them only then. */
const settling = part({
  uses: [orderSaga],
  create: ({ use, runtime }) => ({
    async value(id: string) {
      for (let poll = 0; (await use(orderSaga).load(id)).status !== 'ended'; poll += 1) {
        if (poll === SETTLING.polls)
          throw new Refusal(
            'order-not-settled',
            `The saga of order ${id} has not ended yet: ask again later, with a new key.`,
          );
        await runtime.clock.sleep(SETTLING.everyMs);
      }
    },
  }),
});

export const refund = route('POST', '/orders/{orderId}/refunds', {
  operationId: 'refundOrder',
  summary: 'Refund a confirmed order, wholly or some units.',
  key: 'required',
  conditional: false,
  uses: [order, refunds, settling],
  params,
  body: newRefundSchema.optional(),
  answers: { 202: { description: 'Accepted; the provider is being asked to pay it.', body: refundSchema } },
  refusals: {
    ...refusalsOf('order-unknown', 'order-not-refundable', 'product-repeated'),
    // These two depend on the moment. A stalled attempt under the same key must not pay after its client was refused.
    'order-not-settled': { ...problems['order-not-settled'], kept: true },
    'refund-too-large': { ...problems['refund-too-large'], kept: true },
  },
  async write({ params: { orderId }, body = {}, caller }, { use }) {
    const { status, customerId, lines: ordered } = checkKnown(orderId, await use(order).load(orderId));
    if (status === 'placed')
      throw new Refusal('order-not-settled', `Order ${orderId} is not confirmed yet: cancel it instead.`);
    if (status === 'cancelled')
      throw new Refusal(
        'order-not-refundable',
        `Order ${orderId} is cancelled, so whatever it has paid goes back anyway.`,
      );
    // A request that cannot succeed is refused without the wait. The aggregate checks it again.
    linesToRefund({ orderId, ordered, lines: body.lines }, (await use(refunds).load(orderId))?.state.items ?? []);
    await use(settling)(orderId);
    const by = `${caller.roles[0]}:${caller.id}`;
    return refunding.RequestRefund({ ...body, restock: body.restock ?? true, orderId, customerId, ordered, by });
  },
  answer({ state: { items } }) {
    const [added] = items.slice(-1);
    if (!added) throw new Error('a refund is missing after its request');
    return { status: 202, body: added };
  },
});

export const listRefunds = route('GET', '/orders/{orderId}/refunds', {
  operationId: 'listRefunds',
  summary: 'The refunds of an order, and what is left to refund.',
  roles: ['customer', 'operator'],
  owner: 'customerId',
  // The route reads the refunds only of an order that the caller may see.
  shared: [refunds],
  uses: [order, refunds],
  params,
  answers: { 200: { description: 'All of them.', body: refundsSchema } },
  refusals: refusalsOf('order-unknown'),
  async read({ params: { orderId }, caller }, { use }) {
    const { status, lines, total } = checkKnown(orderId, await use(order).load(orderId));
    const all = (await use(refunds).load(orderId))?.state.items ?? [];
    const amount = all.reduce((sum, each) => (each.status === 'refunded' ? sum + each.amount.amount : sum), 0);
    const items = caller.roles.includes('customer') ? all.map((each) => ({ ...each, by: STAFF })) : all;
    const refundable = status === 'confirmed' ? refundableLines(lines, all) : [];
    return { status: 200, body: { orderId, items, refunded: { ...total, amount }, refundable } };
  },
});

function checkKnown(id: string, found: { state: Order } | undefined) {
  if (!found || found.state.status === 'absent') throw new Refusal('order-unknown', `There is no order ${id}.`);
  return found.state;
}
