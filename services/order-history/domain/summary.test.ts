import { expect, test } from '@jest/globals';
import { arbitraryOf } from '@tradewind/evolution/schema/arbitrary.ts';
import { eventDefinitions, type DomainEvent, type EventName } from '@tradewind/contracts/catalogue.ts';
import fc from 'fast-check';
import { streamKindByEvent } from './order-stream.ts';
import { summarizeEvent } from './summary.ts';

const concerning = (Object.keys(eventDefinitions) as EventName[]).filter((name) => streamKindByEvent[name] !== 'none');

test.each(concerning)('%s has words of its own, whatever is in it, that any store can hold', (name) => {
  fc.assert(
    fc.property(arbitraryOf(eventDefinitions[name].schema), (data) => {
      const text = summarizeEvent({ type: name, data } as DomainEvent);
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
      summarizeEvent({ type: 'OrderConfirmed', data: { orderId: 'o1', customerId: 'c1', total: money } }),
      summarizeEvent({ type: 'CreditUsed', data: { orderId: 'o1', customerId: 'c1', amount: money } }),
      summarizeEvent({ type: 'PaymentRefunded', data: { orderId: 'o1', amount: money } }),
    ].map((text) => text.includes(amount)),
  ).toEqual([true, true, true]);
});
