import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { plan, type Bounds, type Plan, type Reading, type DesiredSize } from './plan.ts';

const bounds: Bounds = { minReplicas: 1, maxReplicas: 8, scaleDownAfterSeconds: 60 };
const wants = (replicas: number): Reading => ({ signal: 'lag', state: 'read', value: 0, replicas, handles: '' });
const unreadable: Reading = { signal: 'depth', state: 'unreadable', problem: 'no answer' };

/** Calls `plan` once a second with these readings, starting as a newly started operator does. */
function follow(desired: Reading[][], current = 1, within: Bounds = bounds): Plan[] {
  let history: DesiredSize[] = [];
  return desired.map((readings, second) => {
    const planned = plan({ bounds: within, current, readings, history }, second * 1_000);
    ({ replicas: current, history } = planned);
    return planned;
  });
}
const sizes = (plans: Plan[]) => plans.map(({ replicas }) => replicas);

describe('a Deployment', () => {
  test('grows at once, and shrinks when fewer were enough for the whole time', () => {
    const calm = Array.from({ length: 61 }, () => [wants(2)]);
    const plans = follow([[wants(5)], ...calm]);
    expect(plans[0]).toMatchObject({ replicas: 5, reason: 'Scaled' });
    expect(new Set(sizes(plans.slice(1, 60)))).toEqual(new Set([5]));
    expect(plans[1]?.reason).toBe('WaitsToScaleDown');
    expect(plans[60]).toMatchObject({ replicas: 2, reason: 'Scaled' });
    expect(plans[61]).toMatchObject({ replicas: 2, reason: 'Enough' });
  });

  test('shrinks in steps, to the most that was wanted lately', () => {
    const desired = [8, ...Array<number>(30).fill(4), ...Array<number>(70).fill(1)].map((each) => [wants(each)]);
    const found = sizes(follow(desired));
    expect([found[59], found[60], found[89], found[90]]).toEqual([8, 4, 4, 1]);
  });

  test('is not shrunk by an operator that has just started, and by one that cannot read a signal', () => {
    expect(follow([[wants(1)]], 6)[0]).toMatchObject({ replicas: 6, reason: 'WaitsToScaleDown' });
    const blind = Array.from({ length: 100 }, () => [wants(1), unreadable]);
    expect(new Set(sizes(follow(blind, 6)))).toEqual(new Set([6]));
    expect(follow([[wants(7), unreadable]], 6)[0]).toMatchObject({ replicas: 7, reason: 'SignalUnreadable' });
  });

  test('is not shrunk by one that could not reconcile for a while, and goes on as before after a moment', () => {
    const after = (ms: number) =>
      plan({ bounds, current: 6, readings: [wants(1)], history: [{ at: 0, replicas: 2 }] }, ms).replicas;
    expect([after(5_000), after(50_000), after(500_000)]).toEqual([2, 6, 6]);
  });

  test('is held at the size that somebody sets', () => {
    const held = plan({ bounds: { ...bounds, replicas: 0 }, current: 3, readings: [wants(9)], history: [] }, 0);
    expect(held).toMatchObject({ replicas: 0, reason: 'Pinned' });
  });
});

describe('whatever the signals say', () => {
  const someBounds = fc
    .tuple(fc.integer({ min: 0, max: 10 }), fc.integer({ min: 1, max: 10 }), fc.integer({ min: 0, max: 30 }))
    .map(([minReplicas, more, scaleDownAfterSeconds]) => ({
      minReplicas,
      maxReplicas: minReplicas + more,
      scaleDownAfterSeconds,
    }));
  const reading = fc.oneof(
    { weight: 5, arbitrary: fc.integer({ min: 0, max: 40 }).map(wants) },
    { weight: 1, arbitrary: fc.constant(unreadable) },
  );
  const readings = fc.array(reading, { minLength: 1, maxLength: 3 });
  const current = fc.integer({ min: 0, max: 30 });

  test('the size is within the bounds, and what is remembered stays small', () =>
    fc.assert(
      fc.property(someBounds, current, fc.array(readings, { minLength: 1, maxLength: 60 }), (within, size, seen) => {
        for (const { replicas, history } of follow(seen, size, within)) {
          expect(replicas).toBeGreaterThanOrEqual(within.minReplicas);
          expect(replicas).toBeLessThanOrEqual(within.maxReplicas);
          expect(history.length).toBeLessThanOrEqual(within.maxReplicas + 2);
        }
      }),
      { seed: 1 },
    ));

  test('it never shrinks while a signal cannot be read, but into its bounds', () =>
    fc.assert(
      fc.property(someBounds, current, fc.array(readings, { minLength: 1, maxLength: 60 }), (within, size, seen) => {
        const found = [size, ...sizes(follow(seen, size, within))];
        for (const [at, each] of seen.entries())
          if (each.includes(unreadable))
            expect(found[at + 1]).toBeGreaterThanOrEqual(Math.min(found[at]!, within.maxReplicas));
      }),
      { seed: 1 },
    ));

  test('it shrinks when it said that it would', () =>
    fc.assert(
      fc.property(
        someBounds,
        current,
        fc.array(fc.nat(20).map(wants), { minLength: 1, maxLength: 20 }),
        (within, size, seen) => {
          const plans = follow(
            [...seen.map((each) => [each]), ...Array.from({ length: 62 }, () => [wants(0)])],
            size,
            within,
          );
          const waits = plans.findLastIndex(({ shrinksAt }, at) => shrinksAt !== undefined && at >= seen.length - 1);
          if (waits < 0) return;
          expect(plans[waits]!.shrinksAt).toBe((waits + 1) * 1_000);
          expect(plans[waits + 1]!.replicas).toBeLessThan(plans[waits]!.replicas);
        },
      ),
      { seed: 1 },
    ));

  test('a signal that wants more never makes it smaller', () =>
    fc.assert(
      fc.property(
        someBounds,
        current,
        fc.array(fc.nat(40), { minLength: 1, maxLength: 30 }),
        fc.nat(10),
        (within, size, desired, more) => {
          const less = sizes(
            follow(
              desired.map((each) => [wants(each)]),
              size,
              within,
            ),
          );
          const greater = sizes(
            follow(
              desired.map((each) => [wants(each + more)]),
              size,
              within,
            ),
          );
          for (const [at, replicas] of less.entries()) expect(greater[at]).toBeGreaterThanOrEqual(replicas);
        },
      ),
      { seed: 1 },
    ));

  test('under a constant signal it changes twice at most, and then no more', () =>
    fc.assert(
      fc.property(someBounds, current, fc.nat(40), (within, size, desired) => {
        const found = [
          size,
          ...sizes(
            follow(
              Array.from({ length: 80 }, () => [wants(desired)]),
              size,
              within,
            ),
          ),
        ];
        expect(found.filter((replicas, at) => at > 0 && replicas !== found[at - 1]).length).toBeLessThanOrEqual(2);
      }),
      { seed: 1 },
    ));
});
