import type { EventOf } from '@tradewind/contracts/catalogue.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import type { Money } from '@tradewind/messages/money.ts';

export type ProductCommand =
  | { type: 'RegisterProduct'; data: { productId: string; name: string; price: Money } }
  | { type: 'ReceiveStock'; data: { productId: string; quantity: number } };

export type ProductEvent = EventOf<'ProductRegistered' | 'StockReceived'>;

/** Units of one product: received = available + reserved + sold. The orders that reserved them are in the reservations. */
export type Product =
  | { status: 'absent' }
  | { status: 'registered'; name: string; price: Money; available: number; reserved: number; sold: number };

/** @throws Refusal `product-exists` · `product-unknown` */
export function decideProduct(command: ProductCommand, state: Product): ProductEvent {
  switch (command.type) {
    case 'RegisterProduct':
      if (state.status === 'registered') throw new Refusal('product-exists', 'This product is registered already.');
      return { type: 'ProductRegistered', data: command.data };
    case 'ReceiveStock':
      if (state.status === 'absent') throw new Refusal('product-unknown', 'There is no such product.');
      return { type: 'StockReceived', data: command.data };
  }
}

/** Units that can still be reserved; 0 for a product that is not registered. */
export function availableUnits(state: Product): number {
  return state.status === 'absent' ? 0 : state.available;
}
