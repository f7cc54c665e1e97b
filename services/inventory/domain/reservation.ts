import type { CommandOf, EventOf } from '@tradewind/contracts/catalogue.ts';
import { unitsByProduct, type Line } from './lines.ts';
import { availableUnits, type Product } from './product.ts';

export type StockCommand = CommandOf<'ReserveStock' | 'ReleaseStock' | 'SellStock' | 'ReturnStock'>;
export type ReservationEvent = EventOf<
  'StockReserved' | 'StockRejected' | 'StockReleased' | 'StockSold' | 'StockReturned'
>;

type StockRejectionReason = EventOf<'StockRejected'>['data']['reason'];

/**
 * The stock reservation of one order. `barred` means that the release arrived first, so the reservation is refused
 * when it arrives.
 */
export type Reservation =
  | { status: 'absent' | 'rejected' | 'barred' | 'released' }
  | { status: 'reserved'; lines: Line[] }
  /** The stock is sold. `returned` has the ids of the refunds that have been answered. */
  | { status: 'sold'; returned?: string[] };

export const reservation: { evolve: typeof evolve; initial: Reservation } = {
  evolve,
  initial: { status: 'absent' },
};

/** The result of a stock command: the event of the order's reservation, if there is one. */
export interface StockDecision {
  events: ReservationEvent[];
  /** The lines whose shortage caused a rejection. The append checks that they are still short. */
  dependsOn: Line[];
}

const NO_CHANGE: StockDecision = { events: [], dependsOn: [] };

/**
 * Decides a stock command. It reserves all lines or none, and rejects by an event, never by throwing.
 * @param productOf gives each product's state. Without it, enough stock is assumed, and the append checks that.
 */
export function decideStock(
  command: StockCommand,
  state: Reservation,
  productOf?: (productId: string) => Product,
): StockDecision {
  switch (command.type) {
    case 'ReserveStock':
      return reserve(command.data, state, productOf);
    case 'ReleaseStock':
      return release(command.data.orderId, state);
    case 'SellStock':
      return sell(command.data.orderId, state);
    case 'ReturnStock':
      return restock(command.data, state);
  }
}

function reserve(
  { orderId, lines }: { orderId: string; lines: Line[] },
  state: Reservation,
  productOf: ((productId: string) => Product) | undefined,
): StockDecision {
  if (state.status === 'barred') return reject(orderId, 'released-before-reserved');
  if (state.status !== 'absent') return NO_CHANGE;
  if (productOf) {
    const wanted = [...unitsByProduct(lines)];
    const unknown = wanted.filter(([productId]) => productOf(productId).status === 'absent');
    if (unknown.length > 0) return reject(orderId, 'product-unknown', unknown);
    const short = wanted.filter(([productId, units]) => units > availableUnits(productOf(productId)));
    if (short.length > 0) return reject(orderId, 'stock-insufficient', short);
  }
  return { events: [{ type: 'StockReserved', data: { orderId, lines } }], dependsOn: [] };
}

function reject(orderId: string, reason: StockRejectionReason, products: [string, number][] = []): StockDecision {
  const productIds = products.map(([productId]) => productId);
  const dependsOn = products.map(([productId, quantity]) => ({ productId, quantity }));
  return { events: [{ type: 'StockRejected', data: { orderId, reason, productIds } }], dependsOn };
}

/**
 * Releases an order's stock. If the order has no reservation, it still answers the waiting saga, with no lines, and a
 * later reservation is refused.
 */
function release(orderId: string, state: Reservation): StockDecision {
  if (!['absent', 'rejected', 'reserved'].includes(state.status)) return NO_CHANGE;
  const lines = state.status === 'reserved' ? state.lines : [];
  return { events: [{ type: 'StockReleased', data: { orderId, lines } }], dependsOn: [] };
}

function sell(orderId: string, state: Reservation): StockDecision {
  if (state.status !== 'reserved') return NO_CHANGE;
  return { events: [{ type: 'StockSold', data: { orderId, lines: state.lines } }], dependsOn: [] };
}

/**
 * Returns refunded units to stock. Even if nothing was sold, it answers the waiting saga. The orders service ensures
 * that refunds never exceed what was sold.
 */
function restock(refund: CommandOf<'ReturnStock'>['data'], state: Reservation): StockDecision {
  if (state.status === 'sold' && state.returned?.includes(refund.refundId)) return NO_CHANGE;
  const lines = state.status === 'sold' ? refund.lines : [];
  return { events: [{ type: 'StockReturned', data: { ...refund, lines } }], dependsOn: [] };
}

function evolve(state: Reservation, event: ReservationEvent): Reservation {
  switch (event.type) {
    case 'StockReserved':
      return { status: 'reserved', lines: event.data.lines };
    case 'StockRejected':
      return { status: event.data.reason === 'released-before-reserved' ? 'released' : 'rejected' };
    case 'StockReleased':
      return { status: state.status === 'absent' ? 'barred' : 'released' };
    case 'StockSold':
      return { status: 'sold' };
    case 'StockReturned':
      return state.status === 'sold' ? { ...state, returned: [...(state.returned ?? []), event.data.refundId] } : state;
  }
}
