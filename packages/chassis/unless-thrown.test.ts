import { expect, test } from '@jest/globals';
import { unlessThrown } from './unless-thrown.ts';

test('work gives its result, or undefined if it throws', () => {
  expect(unlessThrown(() => JSON.parse('0') as unknown)).toBe(0);
  expect(unlessThrown(() => JSON.parse('{') as unknown)).toBeUndefined();
});
