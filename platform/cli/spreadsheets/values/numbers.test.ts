import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { readNumber, type DecimalMark } from './numbers.ts';
import { ColumnReading, resolve } from './readings.ts';

test.each<[string, number, number | undefined, number | undefined]>([
  ['12.50', 2, 1_250, undefined],
  ['12,50', 2, undefined, 1_250],
  ['1250', 2, 125_000, 125_000],
  ['1,250.00', 2, 125_000, undefined],
  ['1.250,00', 2, undefined, 125_000],
  ['1,23,456.00', 2, 12_345_600, undefined],
  ["1'250.5", 2, 125_050, undefined],
  ['1\u202f250,5', 2, undefined, 125_050],
  ['1.250', 2, 125, 125_000],
  ['0.500', 2, 50, undefined],
  ['1.250', 3, 1_250, undefined],
  ['1,250', 0, 1_250, undefined],
  ['8.264463', 2, 826, undefined],
  ['0.005', 2, 1, undefined],
  ['5.00E+00', 2, 500, 500],
  ['-1', 0, -1, -1],
  ['(12.50)', 2, -1_250, undefined],
  ['12.50-', 2, -1_250, undefined],
  ['10.-', 2, 1_000, 1_000],
  ['1.250,--', 2, 125, 125_000],
  ['１２.５０', 2, 1_250, undefined],
  ['2.0', 0, 2, undefined],
  ['1.5', 0, undefined, undefined],
  ['', 2, undefined, undefined],
  ['.', 2, undefined, undefined],
  ['about 10', 2, undefined, undefined],
  ['NaN', 2, undefined, undefined],
  ['1.2.3', 2, undefined, undefined],
  ['12 50', 2, undefined, undefined],
])('%j to %i decimals is %s with a decimal point, and %s with a comma', (text, decimals, point, comma) => {
  expect(readNumber(text, decimals)).toEqual({ point, comma });
});

test('a column is read as it was written, or it is asked how', async () => {
  const locales = { point: 'en', comma: 'de' };
  const mark = fc.constantFrom<DecimalMark>('point', 'comma');
  const cents = fc.array(fc.integer({ min: 0, max: 9_000_000_000 }), { minLength: 1, maxLength: 8 });
  await fc.assert(
    fc.property(
      cents,
      mark,
      fc.integer({ min: 0, max: 3 }),
      fc.boolean(),
      (amounts, written, decimals, useGrouping) => {
        const format = { minimumFractionDigits: decimals, maximumFractionDigits: 3, useGrouping };
        const texts = amounts.map((amount) => (amount / 100).toLocaleString(locales[written], format));
        const column = new ColumnReading<DecimalMark>(['point', 'comma']);
        for (const [line, text] of texts.entries()) column.add(readNumber(text, 2), text, line);
        const found = column.decide();
        if (typeof found === 'object') return expect(found.text).toMatch(/^\d{1,3}[.,]\d{3}$/);
        expect(texts.map((text) => resolve(readNumber(text, 2), found))).toEqual(amounts);
      },
    ),
    { seed: 1, numRuns: 500 },
  );
});
