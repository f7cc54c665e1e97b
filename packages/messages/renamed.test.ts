import { expect, test } from '@jest/globals';
import { z } from 'zod';
import { Decoder, toWritten } from './codec.ts';
import { contract } from './contract.ts';
import { renamed } from './renamed.ts';

const sale = z.object({ cents: z.int(), rebate: z.int().optional() }).refine(({ cents, rebate = 0 }) => rebate < cents);

test('a renamed field is stored under its former name, and read under its new one', () => {
  const { Sold } = contract('till', { events: { Sold: renamed(sale, { rebate: 'discount' }) } });
  const stored = { type: 'tradewind.till.sold.v1', data: { cents: 100, discount: 30 } };
  expect(toWritten(Sold.definition, { cents: 100, rebate: 30 })).toEqual(stored);
  expect(new Decoder([Sold]).decode(stored).data).toEqual({ cents: 100, rebate: 30 });
});

test.each([
  [{ rebat: 'discount' }, 'rebat, which is not a field'],
  [{ rebate: 'cents' }, 'one that another field still has'],
])('%j is refused', (formerly, message) => {
  expect(() => renamed(sale, formerly as never)).toThrow(message);
});
