import { expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import * as fc from 'fast-check';
import { pauseAfter } from './backoff.ts';

test('pauses double up to the longest', () => {
  const backoff = { firstMs: 100, maxMs: 1_000, jitter: 0 };
  const pauses = [1, 2, 3, 4, 5, 2_000].map((failures) => pauseAfter(failures, backoff, seededRandom(1)));
  expect(pauses).toEqual([100, 200, 400, 800, 1_000, 1_000]);
});

test('jitter takes away its share at most', async () => {
  const jitters = fc.double({ min: 0, max: 1, noNaN: true });
  await fc.assert(
    fc.property(fc.integer(), fc.integer({ min: 1, max: 100 }), jitters, (seed, failures, jitter) => {
      const backoff = { firstMs: 10, maxMs: 5_000 };
      const longest = pauseAfter(failures, { ...backoff, jitter: 0 }, seededRandom(seed));
      const pause = pauseAfter(failures, { ...backoff, jitter }, seededRandom(seed));
      expect(pause).toBeLessThanOrEqual(longest);
      expect(pause).toBeGreaterThanOrEqual(longest * (1 - jitter));
    }),
    { seed: 1 },
  );
});
