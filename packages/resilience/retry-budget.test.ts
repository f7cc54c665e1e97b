import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { RetryBudget } from './retry-budget.ts';

test('retries never exceed their share of the calls and the reserve, in any order', async () => {
  await fc.assert(
    fc.property(fc.array(fc.boolean(), { maxLength: 500 }), fc.integer({ min: 1, max: 20 }), (steps, reserve) => {
      const budget = new RetryBudget({ share: 0.2, reserve });
      let [calls, retries] = [0, 0];
      for (const isCall of steps) {
        if (isCall) {
          budget.earn();
          calls += 1;
        } else if (budget.spend()) retries += 1;
        expect(retries).toBeLessThanOrEqual(reserve + 0.2 * calls + 1e-9);
      }
    }),
    { seed: 1 },
  );
});

test('a spent budget comes back with the calls', async () => {
  const budget = new RetryBudget({ share: 0.5, reserve: 1 });
  expect([budget.spend(), budget.spend()]).toEqual([true, false]);
  for (let n = 0; n < 2; n += 1) await budget.run(() => Promise.resolve(), { deadline: 0 });
  expect(budget.state).toEqual({ status: 'available', retries: 1 });
});
