import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { TokenBuckets } from './token-buckets.ts';

const rate = { perSecond: 10, burst: 3 };

/** Creates buckets whose `take` returns the milliseconds to wait. */
function buckets(limits = rate, maxCallers = 100) {
  const all = new TokenBuckets(limits, maxCallers);
  return {
    take(caller: string, now: number): number {
      const taken = all.take(caller, now);
      return taken.status === 'limited' ? taken.retryAfterMs : 0;
    },
  };
}

test('a burst passes at once, then one request for each refill, and the caller learns how long to wait', () => {
  const limit = buckets();
  expect([1, 2, 3, 4].map(() => limit.take('a', 0))).toEqual([0, 0, 0, 100]);
  expect(limit.take('a', 40)).toBe(60);
  expect(limit.take('a', 100)).toBe(0);
  expect(limit.take('a', 100)).toBe(100);
});

test('callers have buckets of their own', () => {
  const limit = buckets();
  for (let taken = 0; taken < 4; taken += 1) limit.take('a', 0);
  expect(limit.take('b', 0)).toBe(0);
});

test('a pause fills the bucket to its burst and no further', () => {
  const limit = buckets();
  limit.take('a', 0);
  expect([1, 2, 3, 4].map(() => limit.take('a', 60_000))).toEqual([0, 0, 0, 100]);
});

test('the caller not seen for longest is forgotten first', () => {
  const limit = buckets({ perSecond: 1, burst: 1 }, 2);
  expect([limit.take('a', 0), limit.take('b', 0), limit.take('a', 0)]).toEqual([0, 0, 1000]);
  expect(limit.take('c', 0)).toBe(0);
  expect([limit.take('a', 0), limit.take('b', 0)]).toEqual([1000, 0]);
});

test('no sequence of requests gets more through than burst plus rate, even when the clock steps back', async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: -50, max: 200 }), { maxLength: 100 }), (steps) => {
      const limit = buckets();
      let [now, forward, passed] = [10_000, 0, 0];
      for (const step of steps) {
        now += step;
        forward += Math.max(0, step);
        if (limit.take('a', now) === 0) passed += 1;
      }
      expect(passed).toBeLessThanOrEqual(rate.burst + (forward * rate.perSecond) / 1000 + 1e-6);
    }),
    { numRuns: 200 },
  );
});

test('a caller learns how much is left and when all of it is back', () => {
  const all = new TokenBuckets(rate, 100);
  expect(all.take('a', 0)).toEqual({ status: 'allowed', limit: 3, remaining: 2, resetMs: 100 });
  all.take('a', 0);
  all.take('a', 0);
  expect(all.take('a', 50)).toEqual({ status: 'limited', limit: 3, remaining: 0, resetMs: 250, retryAfterMs: 50 });
});
