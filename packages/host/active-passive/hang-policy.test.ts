import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import {
  defaultHangPolicy as policy,
  isHung,
  listenOn,
  nothingHeard,
  type Check,
  type Silence,
} from './hang-policy.ts';

const run = (looks: Check[], from: Silence = nothingHeard): Silence =>
  looks.reduce((silence, check) => listenOn(silence, check, policy), from);
const known = listenOn(nothingHeard, { holder: 'a', answered: true, passedMs: 50, starvedMs: 0 }, policy);

const check = fc.record({
  holder: fc.constantFrom('a', 'b', undefined),
  answered: fc.boolean(),
  passedMs: fc.integer({ min: 0, max: 5_000 }),
  starvedMs: fc.integer({ min: 0, max: 5_000 }),
});
const silent = fc.record({
  holder: fc.constant('a'),
  answered: fc.constant(false),
  passedMs: fc.integer({ min: policy.pollEveryMs, max: 2 * policy.pollEveryMs }),
  starvedMs: fc.constant(0),
});

test('a holder that never answers again is found to hang, at the first check after the time for it', async () => {
  await fc.assert(
    fc.property(fc.array(silent, { minLength: 10, maxLength: 30 }), (looks) => {
      let [silence, passed] = [known, 0];
      for (const each of looks) {
        silence = listenOn(silence, each, policy);
        passed += each.passedMs;
        expect(isHung(silence, policy)).toBe(passed >= policy.hungAfterMs);
      }
    }),
  );
});

test('whatever happens, only a holder that is known and was silent for several looks in a row hangs', async () => {
  const fewest = policy.hungAfterMs / (2 * policy.pollEveryMs);
  await fc.assert(
    fc.property(fc.array(check, { maxLength: 40 }), (looks) => {
      for (let end = 1; end <= looks.length; end += 1) {
        if (!isHung(run(looks.slice(0, end)), policy)) continue;
        const last = looks.slice(Math.max(0, end - fewest), end);
        expect(last).toHaveLength(fewest);
        expect(new Set(last.map(({ holder, answered }) => `${holder} ${answered}`))).toEqual(
          new Set([`${last[0]?.holder} false`]),
        );
        expect(last[0]?.holder).toBeDefined();
      }
    }),
    { numRuns: 300 },
  );
});

test('a machine that is busy lets nobody take over: neither who waits for a CPU nor who stood still counts', async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: 50, max: 60_000 }), { maxLength: 100 }), (pauses) => {
      const starved = pauses.map((ms) => ({ holder: 'a', answered: false, passedMs: ms, starvedMs: ms }));
      expect(isHung(run(starved, known), policy)).toBe(false);
    }),
  );
  const stoodStill = { holder: 'a', answered: false, passedMs: 3_600_000, starvedMs: 0 };
  expect(isHung(run([stoodStill, { ...stoodStill, answered: true }, stoodStill], known), policy)).toBe(false);
});
