import { unitsByProduct, type Line } from './lines.ts';
import type { Product, ProductEvent } from './product.ts';
import type { ReservationEvent } from './reservation.ts';

/** The change that an event makes to the units of one product. */
export interface Movement {
  productId: string;
  available: number;
  reserved: number;
  sold: number;
}

type Direction = Omit<Movement, 'productId'>;

const RECEIVED: Direction = { available: 1, reserved: 0, sold: 0 };
const WRITTEN_OFF: Direction = { available: -1, reserved: 0, sold: 0 };
const RESERVED: Direction = { available: -1, reserved: 1, sold: 0 };
const RELEASED: Direction = { available: 1, reserved: -1, sold: 0 };
const SOLD: Direction = { available: 0, reserved: -1, sold: 1 };
const RETURNED: Direction = { available: 1, reserved: 0, sold: -1 };

/** Returns an event's movements, one for each product. Those of all events add up to each product's units. */
export function movementsOf(event: ProductEvent | ReservationEvent): Movement[] {
  switch (event.type) {
    case 'StockReceived':
      return move([event.data], RECEIVED);
    case 'StockWrittenOff':
      return move([event.data], WRITTEN_OFF);
    case 'StockReserved':
      return move(event.data.lines, RESERVED);
    case 'StockReleased':
      return move(event.data.lines, RELEASED);
    case 'StockSold':
      return move(event.data.lines, SOLD);
    case 'StockReturned':
      return move(event.data.lines, RETURNED);
    default:
      return [];
  }
}

function move(lines: Line[], { available, reserved, sold }: Direction): Movement[] {
  return [...unitsByProduct(lines)].map(([productId, units]) => ({
    productId,
    available: available * units,
    reserved: reserved * units,
    sold: sold * units,
  }));
}

/** Returns the state of a product after an event that made it, changed it or moved its units. */
export function evolveProduct(state: Product, event: ProductEvent | ReservationEvent, productId: string): Product {
  if (event.type === 'ProductRegistered') {
    const { name, price } = event.data;
    return { status: 'registered', name, price, available: 0, reserved: 0, sold: 0 };
  }
  if (state.status === 'absent') return state;
  if (event.type === 'ProductChanged') return { ...state, name: event.data.name, price: event.data.price };
  const movement = movementsOf(event).find((each) => each.productId === productId);
  if (!movement) return state;
  return {
    ...state,
    available: state.available + movement.available,
    reserved: state.reserved + movement.reserved,
    sold: state.sold + movement.sold,
    ...(event.type === 'StockWrittenOff' && { writtenOff: (state.writtenOff ?? 0) + event.data.quantity }),
  };
}
