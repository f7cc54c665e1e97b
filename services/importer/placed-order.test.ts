import { expect, test } from '@jest/globals';
import type { PastOrder } from './assemble-orders.ts';
import { describeDifference } from './placed-order.ts';

const order: PastOrder = {
  orderId: 'o-1',
  name: 'o-1',
  customer: { id: 'ada', name: 'ada' },
  placedAt: 0,
  lines: [{ product: { id: 'lamp', name: 'Lamp' }, quantity: 1, unitPrice: { amount: 1_000, currency: 'USD' } }],
  total: { amount: 1_000, currency: 'USD' },
  isUndone: false,
  isGuest: false,
  isCurrencyAssumed: false,
};

test('an order that is there in another currency is another order; its price may be of another day', () => {
  const there = { customerId: 'ada', lines: [{ productId: 'lamp', quantity: 1 }] };
  expect(describeDifference({ ...there, total: { amount: 900, currency: 'USD' } }, order)).toBeUndefined();
  expect(describeDifference({ ...there, total: { amount: 1_000, currency: 'EUR' } }, order)).toMatchObject({
    reason: 'order o-1 is there already, in EUR instead of USD',
  });
});
