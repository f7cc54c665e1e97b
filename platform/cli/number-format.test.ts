import { expect, test } from '@jest/globals';
import { formatCount } from './number-format.ts';

test.each([
  [0, '0 orders'],
  [1, '1 order'],
  [2_000, '2,000 orders'],
])('%d is counted as %s', (n, text) => {
  expect(formatCount(n, 'order')).toBe(text);
});
