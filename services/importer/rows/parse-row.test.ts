import { expect, test } from '@jest/globals';
import { NO_FIELDS, type Fields } from '../columns/fields.ts';
import { parseRow, type RowOptions } from './parse-row.ts';

const fields: Fields = {
  ...NO_FIELDS,
  placedAt: '2026-05-01T10:00:00Z',
  orderId: '#1',
  customerId: 'ada@example.com',
  productId: 'p-1',
  quantity: '2',
  unitPrice: '12.50',
};
const options: RowOptions = { forms: {}, currency: 'EUR', isCurrencyAssumed: true, signsCount: true, usesTime: true };

test('a row is read with its price in minor units', () => {
  expect(parseRow(fields, options)).toEqual({
    placedAt: Date.UTC(2026, 4, 1, 10),
    orderId: '#1',
    customerId: 'ada@example.com',
    productId: 'p-1',
    productName: 'p-1',
    variant: '',
    quantity: 2,
    unitPrice: { amount: 1_250, currency: 'EUR' },
    total: 2_500,
    isUndone: false,
    isCurrencyAssumed: true,
  });
});

test.each<[Partial<Fields>, number, string]>([
  [{ currency: 'JPY', unitPrice: '1250' }, 1_250, 'JPY'],
  [{ currency: 'kwd', unitPrice: '1.250' }, 1_250, 'KWD'],
  [{ currency: 'USD', unitPrice: '$7.95' }, 795, 'USD'],
  [{ currency: 'ＵＳＤ' }, 1_250, 'USD'],
  [{ unitPrice: 'US $7.95' }, 795, 'USD'],
  [{ unitPrice: 'A$7.95' }, 795, 'AUD'],
  [{ unitPrice: '12,50 €' }, 1_250, 'EUR'],
  [{ unitPrice: 'CHF 12.50' }, 1_250, 'CHF'],
  [{ unitPrice: '', lineTotal: '25.01' }, 1_251, 'EUR'],
  [{ lineTotal: '25.01' }, 1_250, 'EUR'],
  [{ discount: '-5.00' }, 1_000, 'EUR'],
  [{ discount: '5.00', lineTotal: '25.00' }, 1_000, 'EUR'],
  [{ discount: '20%', lineTotal: '20.00' }, 1_000, 'EUR'],
  [{ discountRate: '0,2' }, 1_000, 'EUR'],
  [{ discountPercent: '20' }, 1_000, 'EUR'],
])('%j is %i %s apiece', (said, amount, currency) => {
  expect(parseRow({ ...fields, ...said }, options)).toMatchObject({ unitPrice: { amount, currency } });
});

test('a currency is assumed only where its row does not name it', () => {
  const isAssumed = (said: Partial<Fields>) => parseRow({ ...fields, ...said }, options);
  expect(isAssumed({ unitPrice: '$1' })).toMatchObject({ isCurrencyAssumed: true, unitPrice: { currency: 'USD' } });
  for (const said of [{ unitPrice: '£1' }, { unitPrice: '$1', currency: 'AUD' }])
    expect(isAssumed(said)).toMatchObject({ isCurrencyAssumed: false });
});

test('where time does not matter, none is needed', () => {
  expect(parseRow({ ...fields, placedAt: 'soon' }, { ...options, usesTime: false })).toMatchObject({ placedAt: 0 });
});

test.each<[Partial<Fields>, string]>([
  [{ placedAt: 'yesterday' }, 'placedAt "yesterday" is not a time such as'],
  [{ orderId: '' }, 'orderId is blank'],
  [{ orderId: '1.23457E+11' }, 'orderId "1.23457E+11" was shortened by a spreadsheet'],
  [{ productId: '#N/A' }, 'productId "#N/A" is a formula that failed'],
  [{ customerId: '#BEZUG!' }, 'customerId "#BEZUG!" is a formula that failed'],
  [{ quantity: '0' }, 'quantity "0" is not a whole number from 1 to 10,000'],
  [{ quantity: '1.5' }, 'quantity "1.5"'],
  [{ quantity: '-1' }, 'quantity "-1"'],
  [{ quantity: '10001' }, 'quantity "10001"'],
  [{ unitPrice: '-1' }, 'unitPrice "-1" is below 0; take a discount off the prices'],
  [{ unitPrice: 'free' }, 'unitPrice "free" is not an amount in EUR such as 1250.00'],
  [{ discount: '25.01' }, 'discount "25.01" is more than the line costs'],
  [{ discountRate: 'half' }, 'discountRate "half" is not a number'],
  [{ unitPrice: '\u001b[31m1\u009b' }, 'unitPrice "\\u001b[31m1\\u009b"'],
  [{ currency: 'points' }, 'currency "points" is not an ISO 4217 code'],
  [{ currency: 'EUR', unitPrice: '$1' }, 'an amount is in USD where EUR is expected'],
])('%j is in error', (wrong, says) => {
  expect(parseRow({ ...fields, ...wrong }, options)).toMatchObject({ reason: expect.stringContaining(says) });
});
