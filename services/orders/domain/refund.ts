import { productId, quantity, toRefundId } from '@tradewind/contracts/ids.ts';
import { orders } from '@tradewind/contracts/orders.ts';
import { aggregate, Refusal, withLocalCommands, z, type DataOf } from 'tradewind';
import { totalOf } from './order.ts';

const requested = orders.RefundRequested.definition.schema;

export const units = z.strictObject({ productId, quantity });

/** The contract, with the command that refunds units of a confirmed order. */
export const refunding = withLocalCommands(orders, {
  RequestRefund: requested.pick({ orderId: true, customerId: true, restock: true, reason: true, by: true }).extend({
    /** The lines of the order. */
    ordered: requested.shape.lines,
    /** The units to refund. Without them, all that is left is refunded. */
    lines: z.array(units).optional(),
  }),
});

type Requested = DataOf<typeof orders.RefundRequested>;
type Line = Requested['lines'][number];
type Units = z.output<typeof units>;
type Outcome = { status: 'pending' | 'refunded' } | { status: 'rejected'; detail: string };
export type Refund = Requested & Outcome;

/** All refunds of one order, oldest first. They are one aggregate, so no two of them can claim the same units. */
export const refunds = aggregate(refunding, 'refunds', {
  id: 'orderId',
  initial: { items: [] as Refund[] },

  decide: {
    RequestRefund({ ordered, ...request }, { items }) {
      const { lines, amount } = linesToRefund({ ...request, ordered }, items);
      const refundId = toRefundId(request.orderId, items.length + 1);
      return orders.RefundRequested({ ...request, refundId, lines, amount });
    },
  },

  evolve: {
    RefundRequested: ({ items }, refund) => ({ items: [...items, { ...refund, status: 'pending' }] }),
    OrderRefunded: ({ items }, { refundId }) => settle(items, refundId, { status: 'refunded' }),
    RefundRejected: ({ items }, { refundId, detail }) => settle(items, refundId, { status: 'rejected', detail }),
  },
});

/** Returns the units that no refund has claimed. A pending refund keeps its claim, and a rejected one has none. */
export function refundableLines(ordered: Line[], items: Refund[]): Line[] {
  const claimed = items.flatMap((each) => (each.status === 'rejected' ? [] : each.lines));
  return ordered
    .map((line) => ({ ...line, quantity: line.quantity - unitsOf(line.productId, claimed) }))
    .filter(({ quantity }) => quantity > 0);
}

/**
 * Prices the wanted units, or all that are left, as the order has paid them.
 * @throws Refusal `product-repeated` · `refund-too-large`
 */
export function linesToRefund(
  { orderId, ordered, lines: wanted }: { orderId: string; ordered: Line[]; lines?: Units[] | undefined },
  items: Refund[],
) {
  const left = refundableLines(ordered, items);
  const [first] = left;
  if (!first) throw new Refusal('refund-too-large', `Nothing of order ${orderId} is left to refund.`);
  const lines = wanted ? wanted.map((each) => priceLine(each, wanted, left)) : left;
  return { lines, amount: { ...first.unitPrice, amount: totalOf(lines) } };
}

function settle(items: Refund[], refundId: string, outcome: Outcome) {
  return { items: items.map((each) => (each.refundId === refundId ? { ...each, ...outcome } : each)) };
}

function priceLine({ productId, quantity }: Units, wanted: Units[], left: Line[]): Line {
  if (unitsOf(productId, wanted) !== quantity)
    throw new Refusal('product-repeated', `Product ${productId} stands on more than one line.`);
  const line = left.find((each) => each.productId === productId);
  if (line && quantity <= line.quantity) return { ...line, quantity };
  const all = left.map((each) => `${each.quantity} of ${each.productId}`).join(', ');
  throw new Refusal('refund-too-large', `${quantity} of ${productId} cannot be refunded. Left to refund: ${all}.`);
}

function unitsOf(productId: string, lines: Units[]): number {
  return lines.reduce((sum, line) => (line.productId === productId ? sum + line.quantity : sum), 0);
}
