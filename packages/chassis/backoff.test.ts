import { expect, test } from '@jest/globals';
import { backoffMs } from './backoff.ts';

test('a delay doubles up to its cap, or without one', () => {
  expect([0, 1, 3, 4, Infinity].map((doublings) => backoffMs(doublings, 100, 1_000))).toEqual([
    100, 200, 800, 1_000, 1_000,
  ]);
  expect(backoffMs(10, 100)).toBe(102_400);
});

test('a delay of 0 stays 0', () => {
  expect(backoffMs(2_000, 0, 1_000)).toBe(0);
});
