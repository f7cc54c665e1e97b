import { expect, test } from '@jest/globals';
import { Refusal } from '@tradewind/messages/decider.ts';
import { evolveProduct } from './movements.ts';
import { availableUnits, decideProduct, type Product, type ProductEvent } from './product.ts';
import type { ReservationEvent } from './reservation.ts';

const registered = {
  type: 'ProductRegistered',
  data: { productId: 'tea', name: 'Tea', price: { amount: 250, currency: 'EUR' } },
} as const;
const received = (quantity: number): ProductEvent => ({ type: 'StockReceived', data: { productId: 'tea', quantity } });
const ofOrder = (type: 'StockReserved' | 'StockReleased' | 'StockSold', ...quantities: number[]): ReservationEvent => ({
  type,
  data: {
    orderId: 'one',
    lines: [...quantities.map((quantity) => ({ productId: 'tea', quantity })), { productId: 'rum', quantity: 7 }],
  },
});
const absent: Product = { status: 'absent' };
const fold = (events: (ProductEvent | ReservationEvent)[]) =>
  events.reduce<Product>((state, event) => evolveProduct(state, event, 'tea'), absent);

test('what is received is available until it is reserved, and sold only from what is reserved', () => {
  const state = fold([
    registered,
    received(100),
    received(20),
    ofOrder('StockReserved', 25, 5),
    ofOrder('StockReserved', 10),
    ofOrder('StockSold', 25, 5),
    ofOrder('StockReleased', 10),
  ]);
  expect(state).toMatchObject({ available: 90, reserved: 0, sold: 30 });
  expect(availableUnits(state)).toBe(90);
});

test('a product is registered once', () => {
  expect(() => decideProduct({ type: 'RegisterProduct', data: registered.data }, fold([registered]))).toThrow(
    expect.objectContaining({ name: 'Refusal', code: 'product-exists' }),
  );
});

test('stock of a product that is not registered is refused', () => {
  const receive = () => decideProduct({ type: 'ReceiveStock', data: { productId: 'tea', quantity: 1 } }, absent);
  expect(receive).toThrow(Refusal);
  expect(availableUnits(absent)).toBe(0);
});
