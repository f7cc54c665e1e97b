import { expect, test } from '@jest/globals';
import { BloomFilter } from './bloom-filter.ts';

test('a filter has all its members, and no text that is only like them', () => {
  const filter = new BloomFilter();
  const numbers = Array.from({ length: 30_000 }, (_, n) => n);
  for (const n of numbers) filter.add(`hold booking-${n}`);
  expect(numbers.filter((n) => !filter.has(`hold booking-${n}`))).toEqual([]);
  expect(numbers.filter((n) => filter.has(`hold booking-${n + numbers.length}`))).toEqual([]);
});
