import { Refusal, type Decider } from '@tradewind/messages/decider.ts';
import { describeLimit } from '@tradewind/contracts/amounts.ts';
import type { EventOf, OrderEvent } from '@tradewind/contracts/catalogue.ts';
import { MAX_AMOUNT, type Money } from '@tradewind/messages/money.ts';

/** Why an order will not be fulfilled. */
export type CancelReason = EventOf<'OrderCancelled'>['data']['reason'];

type NewOrderData = Omit<EventOf<'OrderPlaced'>['data'], 'total'>;

export type OrderCommand =
  | { type: 'PlaceOrder'; data: NewOrderData; largestTotal?: number }
  | { type: 'ConfirmOrder' }
  | { type: 'CancelOrder'; reason: CancelReason; detail?: string };

interface OrderSummary {
  orderId: string;
  customerId: string;
  total: Money;
}

export type Order =
  | { status: 'absent' }
  | (OrderSummary & { status: 'placed' })
  | (OrderSummary & { status: 'confirmed' })
  | (OrderSummary & { status: 'cancelled'; reason: CancelReason });

export const MAX_LINES = 15;

/**
 * Decides an order command.
 * @throws Refusal `order-exists` · `order-unknown` · `order-already-confirmed` · `order-already-cancelled` ·
 * `lines-out-of-range` · `product-repeated` · `currency-mixed` · `order-too-large`
 */
function decide(command: OrderCommand, order: Order): OrderEvent[] {
  if (command.type === 'PlaceOrder')
    return order.status === 'absent'
      ? [placed(command.data, command.largestTotal)]
      : refuse('order-exists', `Order ${order.orderId} has been placed.`);
  switch (order.status) {
    case 'absent':
      return refuse('order-unknown', 'There is no such order.');
    case 'placed':
      return [command.type === 'ConfirmOrder' ? confirmed(order) : cancelled(order, command)];
    case 'confirmed':
      return command.type === 'ConfirmOrder'
        ? []
        : refuse('order-already-confirmed', `Order ${order.orderId} is confirmed.`);
    case 'cancelled':
      return command.type === 'CancelOrder'
        ? []
        : refuse('order-already-cancelled', `Order ${order.orderId} is cancelled.`);
  }
}

function evolve(order: Order, event: OrderEvent): Order {
  switch (event.type) {
    case 'OrderPlaced': {
      const { orderId, customerId, total } = event.data;
      return order.status === 'absent' ? { status: 'placed', orderId, customerId, total } : order;
    }
    case 'OrderConfirmed':
      return order.status === 'placed' ? { ...order, status: 'confirmed' } : order;
    case 'OrderCancelled':
      return order.status === 'placed' ? { ...order, status: 'cancelled', reason: event.data.reason } : order;
  }
}

/** The decider of an order, which is placed once, and then confirmed or cancelled, never both. */
export const order: Decider<OrderCommand, OrderEvent, Order> = { decide, evolve, initial: { status: 'absent' } };

/** Returns the total price of an order's lines, in minor units. */
export function totalOf(lines: NewOrderData['lines']): number {
  return lines.reduce((sum, line) => sum + line.quantity * line.unitPrice.amount, 0);
}

function placed(data: NewOrderData, largestTotal = MAX_AMOUNT): OrderEvent {
  const { lines } = data;
  const [first] = lines;
  if (!first || lines.length > MAX_LINES)
    return refuse('lines-out-of-range', `An order has 1 to ${MAX_LINES} lines; this has ${lines.length}.`);
  const repeated = lines.find((line, at) => lines.findIndex((each) => each.productId === line.productId) < at);
  if (repeated) return refuse('product-repeated', `Product ${repeated.productId} stands on more than one line.`);
  const { currency } = first.unitPrice;
  const other = lines.find((line) => line.unitPrice.currency !== currency);
  if (other)
    return refuse(
      'currency-mixed',
      `Product ${first.productId} is sold in ${currency}, ${other.productId} in ${other.unitPrice.currency}.`,
    );
  const amount = totalOf(lines);
  if (amount > largestTotal)
    return refuse('order-too-large', `The total must be at most ${describeLimit(largestTotal, currency)}.`);
  return { type: 'OrderPlaced', data: { ...data, total: { amount, currency } } };
}

function confirmed({ orderId, customerId, total }: OrderSummary): OrderEvent {
  return { type: 'OrderConfirmed', data: { orderId, customerId, total } };
}

function cancelled(
  { orderId, customerId }: OrderSummary,
  { reason, detail }: { reason: CancelReason; detail?: string },
): OrderEvent {
  return { type: 'OrderCancelled', data: { orderId, customerId, reason, ...(detail !== undefined && { detail }) } };
}

function refuse(code: string, detail: string): never {
  throw new Refusal(code, detail);
}
