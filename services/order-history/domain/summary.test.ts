import { expect, test } from '@jest/globals';
import { eventDefinitions, type EventName } from '@tradewind/contracts/catalogue.ts';
import { arbitraryOf } from '@tradewind/upkeep/evolution/schema/arbitrary.ts';
import * as fc from 'fast-check';
import { summarize, toldEvents, type ToldData } from './summary.ts';

const concerning = Object.keys(toldEvents(true)) as EventName[];

test("each event that names an order is told, except those of a product's own stream", () => {
  const naming = Object.entries(eventDefinitions).filter(([, { schema }]) => 'orderId' in schema.shape);
  expect(concerning.toSorted()).toEqual(naming.flatMap(([name]) => (name.startsWith('Quantity') ? [] : name)).sort());
});

test.each(concerning)('%s has words of its own, whatever is in it, that any store can hold', async (name) => {
  await fc.assert(
    fc.property(arbitraryOf(eventDefinitions[name].schema), (data) => {
      const text = summarize(name, data as ToldData);
      expect(text).not.toBe(name);
      expect(text).not.toMatch(/undefined|\[object|\0/);
      expect(text.isWellFormed()).toBe(true);
    }),
    { numRuns: 20 },
  );
});

test.each([
  ['EUR', 'EUR 12.05'],
  ['JPY', 'JPY 1205'],
  ['KWD', 'KWD 1.205'],
])('amounts in %s have its decimals: %s', (currency, amount) => {
  const money = { amount: 1205, currency };
  expect(
    [
      summarize('OrderConfirmed', { orderId: 'o1', customerId: 'c1', total: money }),
      summarize('CreditUsed', { orderId: 'o1', customerId: 'c1', amount: money }),
      summarize('PaymentRefunded', { orderId: 'o1', amount: money }),
    ].map((text) => text.includes(amount)),
  ).toEqual([true, true, true]);
});
