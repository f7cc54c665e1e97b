import { describe, expect, test } from '@jest/globals';
import { ManualClock } from '@tradewind/log/conformance/manual-clock.ts';
import * as fc from 'fast-check';
import type { Pod } from '../kubernetes/objects.ts';
import { plan, type DesiredSize, type Reading } from '../plan/plan.ts';
import { damping as dampingSchema, type DampingSpec } from '../resource/damping.ts';
import { IN_FLIGHT, RequestsSignal } from '../signals/requests-signal.ts';
import { dampedPlan, NO_BACKOFFS } from './damped-plan.ts';
import { describeBackoffs } from './describe-backoffs.ts';

const DAMPED = dampingSchema.parse({});
const MINUTE = 60;

/** A consumer on virtual time. Its functions get the second, and rates are per second. */
interface World {
  arriving(second: number): number;
  /** How many records the ready pods can handle together. */
  capacity(ready: number, second: number): number;
  startSeconds?: number;
  minReplicas?: number;
  /** The consumers commit this often. Until then, handled records still count as lag. */
  commitSeconds?: number;
}

/** Plays a world second by second, with 50 records of lag for each replica. */
function play(world: World, seconds: number, damping: DampingSpec | undefined) {
  const { startSeconds = 20, minReplicas = 1, commitSeconds = 1 } = world;
  const bounds = { minReplicas, maxReplicas: 12, scaleDownAfterSeconds: 60 };
  let pods = Array<number>(minReplicas).fill(0);
  let [written, handled, committed, history, backoffs] = [0, 0, 0, [] as DesiredSize[], NO_BACKOFFS];
  const changes: { second: number; to: number }[] = [];
  const notes: ReturnType<typeof describeBackoffs>[] = [];
  for (let second = 0; second < seconds; second += 1) {
    const ready = pods.filter((readyAt) => readyAt <= second).length;
    written += world.arriving(second);
    handled = Math.min(written, handled + world.capacity(ready, second));
    if (second % commitSeconds === 0) committed = handled;
    const value = written - committed;
    const readings: Reading[] = [
      { signal: 'lag', state: 'read', value, replicas: Math.ceil(value / 50), handles: '', handled: committed },
    ];
    const observed = { bounds, damping, current: pods.length, ready, readings, history, backoffs };
    const planned = dampedPlan(observed, second * 1_000);
    ({ history, backoffs } = planned);
    notes.push(describeBackoffs(planned, readings));
    if (planned.replicas !== pods.length) changes.push({ second, to: planned.replicas });
    pods = Array.from({ length: planned.replicas }, (_, index) => pods[index] ?? second + startSeconds);
  }
  const reasons = [...new Set(notes.flat().map(({ reason }) => reason))];
  return { changes, sizes: changes.map(({ to }) => to), notes, reasons };
}

describe('a steady rate on a node that stalls for 10 s in every 80 s', () => {
  const stalling: World = { arriving: () => 6, capacity: (ready, second) => (second % 80 >= 70 ? 0 : 100 * ready) };

  test('is scaled up and down at each stall without damping', () => {
    expect(play(stalling, 30 * MINUTE, undefined).sizes.length).toBeGreaterThan(40);
  });

  test('is scaled up once and down once with it, and the condition says why', () => {
    const { sizes, notes } = play(stalling, 30 * MINUTE, DAMPED);
    expect(sizes).toEqual([2, 1]);
    expect(notes.at(-1)).toEqual([
      { reason: 'ScaleUpWasNeedless', message: expect.stringContaining('until the demand has lasted 20 s') },
    ]);
  });

  test('is still scaled for a real burst, later by the time that a pod needs to start', () => {
    const burst = { ...stalling, arriving: (second: number) => (second >= 500 ? 400 : 6) };
    expect(play(burst, 600, DAMPED).changes[2]).toEqual({ second: 520, to: 12 });
  });

  test('is scaled for peaks that are short each, but take much of the time', () => {
    const batches = { ...stalling, arriving: (second: number) => (second >= 500 && second % 30 < 8 ? 200 : 6) };
    expect(play(batches, 900, DAMPED).changes[2]?.second).toBeLessThan(600);
  });

  test('is scaled at once again when the stalls have ended long ago', () => {
    const world: World = {
      arriving: (second) => (second >= 1_000 ? 400 : 6),
      capacity: (ready, second) => stalling.capacity(ready, Math.min(second, 320)),
    };
    expect(play(world, 1_100, DAMPED).changes[2]?.second).toBe(1_000);
  });
});

describe('bursts of 40 s that come every 150 s', () => {
  const bursts = (until: number): World => ({
    arriving: (second) => (second < until && second % 150 < 40 ? 90 : 1),
    capacity: (ready) => 100 * ready,
    commitSeconds: 2,
  });

  test('are scaled for each time without damping', () => {
    expect(play(bursts(Infinity), 1_500, undefined).sizes).toEqual(Array<number[]>(10).fill([2, 1]).flat());
  });

  test('keep their pods after the first undone scale-down, which are given back after the last burst', () => {
    const { sizes, changes, notes, reasons } = play(bursts(1_500), 2_400, { ...DAMPED, rememberSeconds: 0 });
    expect(sizes).toEqual([2, 1, 2, 1]);
    expect(notes[1_000]).toEqual([{ reason: 'ScaleDownWasUndone', message: expect.stringContaining('waits 224 s') }]);
    expect(changes.at(-1)?.second).toBe(1_389 + 224);
    expect([reasons, notes.at(-1)]).toEqual([['ScaleDownWasUndone'], []]);
  });

  test('wait no longer than maxScaleDownAfterSeconds', () => {
    const { changes } = play(bursts(300), 600, { ...DAMPED, rememberSeconds: 0, maxScaleDownAfterSeconds: 90 });
    expect(changes.at(-1)).toEqual({ second: 189 + 90, to: 1 });
  });

  test('start a Deployment of no pods at once each time', () => {
    const world = { ...bursts(Infinity), arriving: (second: number) => (second % 400 === 0 ? 10 : 0), minReplicas: 0 };
    const starts = play(world, 1_500, DAMPED).changes.filter(({ to }) => to > 0);
    expect(starts.map(({ second }) => second)).toEqual([0, 400, 800, 1_200]);
  });
});

describe('a database that takes 2 records a second, while 3 arrive', () => {
  const limited: World = { arriving: () => 3, capacity: () => 2 };

  test('makes the Deployment grow to its maximum without damping', () => {
    expect(play(limited, 10 * MINUTE, undefined).sizes.at(-1)).toBe(12);
  });

  test('stops its growth with damping, and the condition has the figures', () => {
    const { sizes, notes } = play(limited, 10 * MINUTE, DAMPED);
    expect(sizes).toEqual([2, 3]);
    expect(notes.at(-1)).toEqual([
      {
        reason: 'ScaleUpDidNotHelp',
        message: expect.stringContaining('3 replicas handled 2 a second, and 1 had handled 2'),
      },
    ]);
  });

  test('is tried again after rememberSeconds', () => {
    expect(play(limited, 15 * MINUTE, DAMPED).changes[2]).toEqual({ second: 131 + 600, to: 12 });
  });

  test('holds nothing back once it is quick again', () => {
    const mended: World = { ...limited, capacity: (ready, second) => (second < 400 ? 2 : 4 * ready) };
    const [, , next] = play(mended, 10 * MINUTE, DAMPED).changes;
    expect(next?.second).toBeLessThan(405);
    expect(next?.to).toBeGreaterThan(3);
  });

  test('delays the scale-up for a later backlog by judgeAfterSeconds, and no longer', () => {
    const later: World = {
      arriving: (second) => (second < 140 ? 3 : second < 400 ? 0 : 8),
      capacity: (ready, second) => (second < 400 ? 2 : 2 * ready),
    };
    const { changes, notes } = play(later, 10 * MINUTE, DAMPED);
    expect(notes[399]).toEqual([{ reason: 'ScaleUpDidNotHelp', message: expect.stringContaining('has lasted 60 s') }]);
    expect(changes.find(({ second }) => second >= 400)?.second).toBe(408 + 60);
  });
});

test('jobs that take longer than the trial are not judged by their throughput', () => {
  const longJobs: World = { arriving: () => 2, capacity: (_, second) => Number(second % 300 === 0) };
  expect(play(longJobs, 10 * MINUTE, DAMPED).reasons).toEqual([]);
});

test('the longer wait ends with the flapping, so that a Deployment with rare work stops again', () => {
  const rare: World = {
    arriving: (second) => Number(second === 170 || second % 540 === 0),
    capacity: (ready) => ready,
    minReplicas: 0,
  };
  const { changes } = play(rare, 3_000, DAMPED);
  expect(changes.slice(-2).map(({ second }) => second)).toEqual([2_700, 2_700 + 19 + 60]);
});

describe('load that more pods do help with', () => {
  test('is scaled for as without damping, however it grows and however rarely it is committed', () =>
    fc.assert(
      fc.property(
        fc.record({
          perPod: fc.integer({ min: 5, max: 200 }),
          growth: fc.double({ min: 0, max: 0.05, noNaN: true }),
          startSeconds: fc.integer({ min: 1, max: 90 }),
          commitSeconds: fc.integer({ min: 1, max: 5 }),
        }),
        ({ perPod, growth, ...rest }) => {
          const world: World = {
            arriving: (second) => Math.round(perPod * (second < 60 ? 0 : 0.8 + growth * (second - 60))),
            capacity: (ready) => perPod * ready,
            ...rest,
          };
          // Once a pod has been taken away, the longer wait may rightly make a difference.
          const [damped, plain] = [DAMPED, undefined].map((each) => play(world, 10 * MINUTE, each).changes);
          const shrinks = plain!.findIndex(({ to }, at) => to < (plain![at - 1]?.to ?? 0));
          const end = shrinks < 0 ? undefined : shrinks;
          expect(damped!.slice(0, end)).toEqual(plain!.slice(0, end));
        },
      ),
      { seed: 1, numRuns: 60 },
    ));
});

test('whatever the signals say, damping stays between the present size and the undamped one', async () => {
  const step = fc.record({
    wanted: fc.array(fc.option(fc.nat(12), { freq: 10 }), { minLength: 2, maxLength: 2 }),
    afterMs: fc.integer({ min: 1, max: 9_000 }),
    ready: fc.nat(8),
    handled: fc.nat(20),
  });
  await fc.assert(
    fc.property(fc.nat(2), fc.array(step, { minLength: 100, maxLength: 200 }), (minReplicas, steps) => {
      const bounds = { minReplicas, maxReplicas: 8, scaleDownAfterSeconds: 5 };
      let [now, handled, current, history, backoffs] = [0, 0, minReplicas, [] as DesiredSize[], NO_BACKOFFS];
      for (const each of steps) {
        [now, handled] = [now + each.afterMs, handled + each.handled];
        const readings = each.wanted.map((replicas): Reading =>
          replicas === null
            ? { signal: 'any', state: 'unreadable', problem: 'no answer' }
            : { signal: 'any', state: 'read', value: replicas * 50, replicas, handles: '', handled },
        );
        const observed = { bounds, current, readings, history };
        const undamped = plan(observed, now).replicas;
        const planned = dampedPlan({ ...observed, damping: DAMPED, ready: each.ready, backoffs }, now);
        expect(planned.replicas).toBeGreaterThanOrEqual(Math.min(current, undamped));
        expect(planned.replicas).toBeLessThanOrEqual(Math.max(current, undamped));
        ({ replicas: current, history, backoffs } = planned);
      }
    }),
    { seed: 1, numRuns: 40 },
  );
});

test('a spike of requests was needless to scale for, although the signal counts the starting pod as busy', async () => {
  const clock = new ManualClock();
  let inFlight = 15;
  const signal = new RequestsSignal({ perReplica: 10 }, () => Promise.resolve(`${IN_FLIGHT} ${inFlight}\n`), clock);
  const pod = { metadata: { name: 'old' }, status: { conditions: [{ type: 'Ready', status: 'True' }] } } as Pod;
  const bounds = { minReplicas: 1, maxReplicas: 4, scaleDownAfterSeconds: 60 };
  let [current, history, backoffs] = [1, [] as DesiredSize[], NO_BACKOFFS];
  for (let second = 0; second <= 20; second += 1) {
    const readings = [await signal.read({ pods: [pod], ready: 1, set: current })];
    const observed = { bounds, damping: DAMPED, current, ready: second < 20 ? 1 : 2, readings, history, backoffs };
    ({ replicas: current, history, backoffs } = dampedPlan(observed, second * 1_000));
    inFlight = 2;
    await clock.advance(1_000);
  }
  expect(backoffs.signals[0]?.trial).toMatchObject({ state: 'cautious', because: 'needless', delayMs: 20_000 });
});
