import type { EventOf, OrderEvent, RefundEvent } from '@tradewind/contracts/catalogue.ts';
import { toRefundId } from '@tradewind/contracts/ids.ts';
import { orders } from '@tradewind/contracts/orders.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import { totalOf } from './order.ts';

type Placed = EventOf<'OrderPlaced'>['data'];
type Line = Placed['lines'][number];
type Units = Omit<Line, 'unitPrice'>;

export type Refund = EventOf<'RefundRequested'>['data'] &
  ({ status: 'pending' | 'refunded' } | { status: 'rejected'; detail: string });

/** An order with its refunds, oldest first. */
export interface RefundedOrder {
  placed: Placed;
  status: 'placed' | 'confirmed' | 'cancelled';
  refunds: Refund[];
}

export interface RefundRequest extends Pick<Refund, 'restock' | 'reason' | 'by'> {
  /** The units to refund. Without them, all that is left is refunded. */
  lines?: Units[] | undefined;
}

/** Folds the stream of an order, and then that of its refunds. */
export function evolveRefunds(
  order: RefundedOrder | undefined,
  event: OrderEvent | RefundEvent,
): RefundedOrder | undefined {
  if (event.type === 'OrderPlaced') return { placed: event.data, status: 'placed', refunds: [] };
  if (!order) return undefined;
  switch (event.type) {
    case 'OrderConfirmed':
      return { ...order, status: 'confirmed' };
    case 'OrderCancelled':
      return { ...order, status: 'cancelled' };
    case 'RefundRequested':
      return { ...order, refunds: [...order.refunds, { ...event.data, status: 'pending' }] };
    default:
      return { ...order, refunds: order.refunds.map((each) => settle(each, event)) };
  }
}

function settle(refund: Refund, { type, data }: EventOf<'OrderRefunded' | 'RefundRejected'>): Refund {
  if (refund.refundId !== data.refundId) return refund;
  return type === 'OrderRefunded'
    ? { ...refund, status: 'refunded' }
    : { ...refund, status: 'rejected', detail: data.detail };
}

/**
 * Returns the units of a confirmed order that no refund has claimed. A pending refund keeps its claim, and a rejected
 * one has none.
 */
export function refundableLines({ placed, status, refunds }: RefundedOrder): Line[] {
  if (status !== 'confirmed') return [];
  const claimed = refunds.flatMap((each) => (each.status === 'rejected' ? [] : each.lines));
  return placed.lines
    .map((line) => ({ ...line, quantity: line.quantity - unitsOf(line.productId, claimed) }))
    .filter(({ quantity }) => quantity > 0);
}

/**
 * Refunds units at the prices that the order has paid.
 * @throws Refusal `order-not-settled` · `order-not-refundable` · `product-repeated` · `refund-too-large`
 */
export function requestRefund(
  { lines: wanted, ...request }: RefundRequest,
  order: RefundedOrder,
): EventOf<'RefundRequested'> {
  const { orderId, customerId, total } = order.placed;
  if (order.status === 'placed')
    throw new Refusal('order-not-settled', `Order ${orderId} is not confirmed yet: cancel it instead.`);
  if (order.status === 'cancelled')
    throw new Refusal(
      'order-not-refundable',
      `Order ${orderId} is cancelled, so whatever it has paid goes back anyway.`,
    );
  const left = refundableLines(order);
  if (left.length === 0) throw new Refusal('refund-too-large', `Nothing of order ${orderId} is left to refund.`);
  const lines = wanted ? wanted.map((units) => priceLine(units, wanted, left)) : left;
  const amount = { ...total, amount: totalOf(lines) };
  const refundId = toRefundId(orderId, order.refunds.length + 1);
  return orders.RefundRequested({ ...request, refundId, orderId, customerId, lines, amount });
}

function priceLine({ productId, quantity }: Units, wanted: Units[], left: Line[]): Line {
  if (unitsOf(productId, wanted) !== quantity)
    throw new Refusal('product-repeated', `Product ${productId} stands on more than one line.`);
  const line = left.find((each) => each.productId === productId);
  if (line && quantity <= line.quantity) return { ...line, quantity };
  const all = left.map((each) => `${each.quantity} of ${each.productId}`).join(', ');
  throw new Refusal('refund-too-large', `${quantity} of ${productId} cannot be refunded. Left to refund: ${all}.`);
}

/** Ends a pending refund. @param rejection why the refund was rejected; undefined if it was paid. */
export function concludeRefund(
  refundId: string,
  rejection: string | undefined,
  order: RefundedOrder | undefined,
): RefundEvent[] {
  const refund = order?.refunds.find((each) => each.refundId === refundId);
  if (refund?.status !== 'pending') return [];
  const data = { refundId, orderId: refund.orderId, customerId: refund.customerId, amount: refund.amount };
  return [rejection === undefined ? orders.OrderRefunded(data) : orders.RefundRejected({ ...data, detail: rejection })];
}

function unitsOf(productId: string, lines: Units[]): number {
  return lines.reduce((sum, line) => (line.productId === productId ? sum + line.quantity : sum), 0);
}
