import { expect, test } from '@jest/globals';
import { createCallsPlan } from './plan.ts';
import { runCalls } from './run-calls.ts';

test('no call of some seeds breaks a rule, and each seed makes hundreds', async () => {
  for (let seed = 1; seed <= 20; seed += 1) {
    const { breaches, counts } = await runCalls(createCallsPlan(seed));
    expect({ seed, breaches }).toEqual({ seed, breaches: [] });
    expect(counts['calls']).toBeGreaterThan(200);
  }
});

test('a seed goes the same way alone, after others, and traced or not', async () => {
  const alone = await runCalls(createCallsPlan(7), { traced: true });
  const other = await runCalls(createCallsPlan(8));
  const later = await runCalls(createCallsPlan(7));
  expect(later.hash).toBe(alone.hash);
  expect(other.hash).not.toBe(alone.hash);
});
