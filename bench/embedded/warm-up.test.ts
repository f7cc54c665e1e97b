import { expect, test } from '@jest/globals';
import { isSteady } from './warm-up.ts';

test.each([
  { rates: [50, 50, 50], steady: false },
  { rates: [20, 40, 50, 55, 60, 66], steady: false },
  { rates: [20, 40, 60, 61, 45, 62], steady: true },
  { rates: [20, 40, 60, 61, 45, 62, 70], steady: false },
])('a warm-up with the rates $rates is steady: $steady', ({ rates, steady }) => {
  expect(isSteady(rates)).toBe(steady);
});
