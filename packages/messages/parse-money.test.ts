import { expect, test } from '@jest/globals';
import { MAX_AMOUNT } from './money.ts';
import { formatMoney } from './format-money.ts';
import { parseMoney } from './parse-money.ts';
import * as fc from 'fast-check';

test.each([
  ['12.05', 'EUR', 1_205],
  ['12', 'EUR', 1_200],
  ['12.5', 'EUR', 1_250],
  ['0.01', 'EUR', 1],
  ['12.5000', 'EUR', 1_250],
  ['0.500', 'EUR', 50],
  ['1250.000', 'EUR', 125_000],
  ['0.29', 'EUR', 29],
  ['1200', 'JPY', 1_200],
  ['12.0', 'JPY', 12],
  ['1.234', 'KWD', 1_234],
  ['10000000000000', 'IDR', MAX_AMOUNT],
  ['1000000000000000', 'VND', MAX_AMOUNT],
])('%s %s is %d minor units', (text, currency, amount) => {
  expect(parseMoney(text, currency)).toEqual({ amount, currency });
});

test.each(['', '.5', '12.', '-1', '+1', '1,50', '1e3', '12.005', ' 12', 'NaN', '10000000000000.01', '1.00000'])(
  '%j is no amount',
  (text) => {
    expect(parseMoney(text, 'EUR')).toBeUndefined();
  },
);

test.each([
  ['1.250', 'EUR'],
  ['12.500', 'EUR'],
  ['2.000', 'JPY'],
])('%s %s may be thousands, and is no amount', (text, currency) => {
  expect(parseMoney(text, currency)).toBeUndefined();
});

test('a formatted amount is parsed as the same amount', async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 0, max: MAX_AMOUNT }),
      fc.constantFrom('EUR', 'JPY', 'KWD', 'CLF'),
      (amount, currency) => {
        expect(parseMoney(formatMoney({ amount, currency }).slice(4), currency)).toEqual({ amount, currency });
      },
    ),
  );
});
