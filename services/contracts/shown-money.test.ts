import { expect, test } from '@jest/globals';
import { formatGroupedMoney } from './shown-money.ts';

test.each([
  [5, 'EUR', 'EUR 0.05'],
  [99_999, 'EUR', 'EUR 999.99'],
  [125_000, 'EUR', 'EUR 1,250.00'],
  [1_234_567, 'JPY', 'JPY 1,234,567'],
  [1_234_567_891, 'KWD', 'KWD 1,234,567.891'],
])('%d of %s is %s', (amount, currency, text) => {
  expect(formatGroupedMoney({ amount, currency })).toBe(text);
});
