import { expect, test } from '@jest/globals';
import { Pace } from './pace.ts';

/** Simulates a lane that always has rows. Each call makes passes, and returns the time between the last two. */
function busyLane(settings = { paceMs: 6, maxPaceMs: 192 }) {
  const pace = new Pace(settings);
  let [now, intervalMs] = [0, 0];
  return ({
    tookMs,
    rowsPerSecond = 100,
    passes = 60,
  }: {
    tookMs: number;
    rowsPerSecond?: number;
    passes?: number;
  }) => {
    for (let pass = 0; pass < passes; pass += 1) {
      pace.recordPass({ beganAt: now, endedAt: now + tookMs, rows: (rowsPerSecond * intervalMs) / 1_000 });
      intervalMs = tookMs + pace.delayAt(now + tookMs);
      now += intervalMs;
    }
    return intervalMs;
  };
}

test.each([
  [15, 48],
  [35, 96],
  [150, 192],
  [500, 500],
])('under load, passes that take %i ms begin every %i ms', (tookMs, intervalMs) => {
  expect(busyLane()({ tookMs })).toBe(intervalMs);
});

test('a lane does not wait while less than one row comes during a pass, also after a time of load', () => {
  const run = busyLane();
  expect(run({ tookMs: 2, rowsPerSecond: 300 })).toBe(2);
  expect(run({ tookMs: 2, rowsPerSecond: 1_000 })).toBe(6);
  expect(run({ tookMs: 2, rowsPerSecond: 300 })).toBe(2);
});

test('rows that come fast do not wait for more', () => {
  expect(busyLane()({ tookMs: 5, rowsPerSecond: 400 })).toBe(12);
  expect(busyLane()({ tookMs: 5, rowsPerSecond: 5_000 })).toBe(6);
});

test("the beat is short again soon after a broker's outage", () => {
  const run = busyLane();
  run({ tookMs: 1 });
  run({ tookMs: 30_000, passes: 1 });
  expect(run({ tookMs: 1, rowsPerSecond: 2_000, passes: 20 })).toBe(6);
});

test('the beat can be fixed, or switched off', () => {
  expect(busyLane({ paceMs: 50, maxPaceMs: 50 })({ tookMs: 40 })).toBe(50);
  expect(busyLane({ paceMs: 0, maxPaceMs: 192 })({ tookMs: 40 })).toBe(40);
});
