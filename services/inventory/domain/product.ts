import type { EventOf } from '@tradewind/contracts/catalogue.ts';
import { Refusal, type Money } from 'tradewind';

export type ProductCommand =
  | { type: 'RegisterProduct'; data: { productId: string; name: string; price: Money } }
  | { type: 'ChangeProduct'; data: { productId: string; name?: string | undefined; price?: Money | undefined } }
  | { type: 'ReceiveStock'; data: { productId: string; quantity: number } }
  | { type: 'WriteOffStock'; data: EventOf<'StockWrittenOff'>['data'] };

export type ProductEvent = EventOf<'ProductRegistered' | 'ProductChanged' | 'StockReceived' | 'StockWrittenOff'>;

/**
 * The stock of one product: received = available + reserved + sold + written off. The reservations say for which
 * orders.
 */
export type Product =
  | { status: 'absent' }
  | {
      status: 'registered';
      name: string;
      price: Money;
      available: number;
      reserved: number;
      sold: number;
      writtenOff?: number;
    };

/**
 * Decides a product command.
 * @throws Refusal `product-exists` · `product-unknown` · `write-off-too-large`
 */
export function decideProduct(command: ProductCommand, state: Product): ProductEvent {
  if (command.type === 'RegisterProduct') {
    if (state.status === 'registered') throw new Refusal('product-exists', 'This product is registered already.');
    return { type: 'ProductRegistered', data: command.data };
  }
  if (state.status === 'absent') throw new Refusal('product-unknown', 'There is no such product.');
  switch (command.type) {
    case 'ChangeProduct': {
      const { productId, name = state.name, price = state.price } = command.data;
      return { type: 'ProductChanged', data: { productId, name, price } };
    }
    case 'ReceiveStock':
      return { type: 'StockReceived', data: command.data };
    case 'WriteOffStock':
      if (command.data.quantity <= state.available) return { type: 'StockWrittenOff', data: command.data };
      throw new Refusal(
        'write-off-too-large',
        `At most ${state.available} can be written off: that many are available, and ${state.reserved} are reserved for open orders.`,
      );
  }
}

/** Units that can still be reserved; 0 for a product that is not registered. */
export function availableUnits(state: Product): number {
  return state.status === 'absent' ? 0 : state.available;
}
