import { expect, test } from '@jest/globals';
import { commandDefinitions } from '@tradewind/contracts/catalogue.ts';
import { cancelReason } from '@tradewind/contracts/saga-events.ts';
import { arbitraryOf } from '@tradewind/upkeep/evolution/schema/arbitrary.ts';
import * as fc from 'fast-check';
import { renderOutcome } from './templates.ts';

const about = { orderId: 'o1', customerId: 'c1' };

test.each([
  ['EUR', 'EUR 12.05'],
  ['JPY', 'JPY 1205'],
  ['KWD', 'KWD 1.205'],
])('a confirmed order in %s is told with its amount: %s', (currency, amount) => {
  expect(renderOutcome({ ...about, kind: 'order-confirmed', total: { amount: 1205, currency } })).toMatchObject({
    subject: 'Your order o1 is confirmed',
    text: `Thank you. Your order o1 over ${amount} is paid and confirmed.`,
  });
});

test('a confirmed order whose amount is not known is told without it', () => {
  expect(renderOutcome({ ...about, kind: 'order-confirmed' }).text).toBe(
    'Thank you. Your order o1 is paid and confirmed.',
  );
});

test.each(cancelReason.options)('a customer whose order was cancelled by %s reads why', (reason) => {
  const plain = renderOutcome({ ...about, kind: 'order-cancelled' });
  const told = renderOutcome({ ...about, kind: 'order-cancelled', reason });
  expect(plain).toMatchObject({
    subject: 'Your order o1 was cancelled',
    text: 'Your order o1 was cancelled. Whatever was reserved or paid for it is given back.',
  });
  expect(told.subject).toBe(plain.subject);
  expect(told.text.length).toBeGreaterThan(plain.text.length);
  expect(told.text).not.toContain(reason);
});

test('nothing of a free text that another service sent goes out', async () => {
  await fc.assert(
    fc.property(arbitraryOf(commandDefinitions.NotifyCustomer.schema), (data) => {
      const { subject, text } = renderOutcome(data);
      expect(subject + text).toMatch(/^[\x20-\x7e]+$/);
      expect(subject + text).not.toMatch(/undefined|\[object/);
    }),
  );
  expect(renderOutcome({ ...about, kind: 'order-cancelled', reason: 'toString' })).toEqual(
    renderOutcome({ ...about, kind: 'order-cancelled' }),
  );
});
