import { orderId } from '@tradewind/contracts/ids.ts';
import { orders } from '@tradewind/contracts/orders.ts';
import { aggregate, formatMoney, MAX_AMOUNT, Refusal, withLocalCommands, z, type DataOf } from 'tradewind';
import { toReleasedReason, type CancelReason } from './cancel-reason.ts';

export const MAX_LINES = 15;

const placed = orders.OrderPlaced.definition.schema;

/** The contract, with the commands that only this service's routes send. */
export const ordering = withLocalCommands(orders, {
  PlaceOrder: placed.omit({ total: true }),
  CancelOrder: z.object({ orderId, detail: z.string().optional() }),
});

type Placed = DataOf<typeof orders.OrderPlaced>;

export type Order =
  | { status: 'absent'; customerId: undefined; isTaken?: true }
  | (Placed & { status: 'placed' | 'confirmed' })
  | (Placed & { status: 'cancelled'; reason: CancelReason });

/** An order is placed once, and then confirmed or cancelled, never both. Its saga ends it by `conclude`. */
export const order = aggregate(ordering, 'order', {
  id: 'orderId',
  initial: { status: 'absent', customerId: undefined } as Order,

  decide: {
    PlaceOrder(command, state) {
      const event = toPlaced(command);
      return state.status === 'absent' && !state.isTaken
        ? event
        : refuse('order-exists', `Order ${command.orderId} has been placed.`);
    },

    CancelOrder(command, { status, customerId }) {
      switch (status) {
        case 'absent':
          return refuse('order-unknown', 'There is no such order.');
        case 'placed':
          return orders.OrderCancelled({ ...command, customerId, reason: 'requested-by-customer' });
        case 'confirmed':
          return refuse('order-already-confirmed', `Order ${command.orderId} is confirmed.`);
        case 'cancelled':
          return [];
      }
    },
  },

  evolve: {
    OrderPlaced: (state, data) => (state.status === 'absent' ? { ...data, status: 'placed' } : state),
    OrderConfirmed: (state) => (state.status === 'placed' ? { ...state, status: 'confirmed' } : state),
    OrderCancelled(state, { reason }) {
      // A recovery cancels an order that a restore has lost. Its id stays taken.
      if (state.status === 'absent') return { ...state, isTaken: true };
      return state.status === 'placed' ? { ...state, status: 'cancelled', reason } : state;
    },
  },
});

/** Returns the event by which its saga's outcome ends an order; none if the order has ended before. */
export function conclude(
  state: Order,
  conclusion: { outcome: 'confirmed' } | { outcome: 'cancelled'; reason: string; detail?: string },
) {
  if (state.status !== 'placed') return [];
  const { orderId, customerId, total } = state;
  return conclusion.outcome === 'confirmed'
    ? [orders.OrderConfirmed({ orderId, customerId, total })]
    : [orders.OrderCancelled({ orderId, customerId, ...toReleasedReason(conclusion) })];
}

/** Returns the total price of an order's lines, in minor units. */
export function totalOf(lines: Placed['lines']): number {
  return lines.reduce((sum, line) => sum + line.quantity * line.unitPrice.amount, 0);
}

function toPlaced(data: DataOf<typeof ordering.PlaceOrder>) {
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
  if (amount > MAX_AMOUNT)
    return refuse('order-too-large', `The total must be at most ${formatMoney({ amount: MAX_AMOUNT, currency })}.`);
  return orders.OrderPlaced({ ...data, total: { amount, currency } });
}

function refuse(code: string, detail: string): never {
  throw new Refusal(code, detail);
}
