import { expect, test } from '@jest/globals';
import { Pace } from './pace.ts';

/** A lane that always has rows. Each call makes passes, and returns the time between the last two. */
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
  [0, 6],
  [2, 6],
  [15, 48],
  [35, 96],
  [150, 192],
  [500, 500],
])('passes that take %i ms begin every %i ms', (tookMs, intervalMs) => {
  expect(busyLane()({ tookMs })).toBe(intervalMs);
});

test('rows that come fast do not wait for more', () => {
  expect(busyLane()({ tookMs: 5, rowsPerSecond: 100 })).toBe(12);
  expect(busyLane()({ tookMs: 5, rowsPerSecond: 5_000 })).toBe(6);
});

test("the beat is short again soon after a broker's outage", () => {
  const run = busyLane();
  run({ tookMs: 1 });
  run({ tookMs: 30_000, passes: 1 });
  expect(run({ tookMs: 1, passes: 20 })).toBe(6);
});

test('the beat can be fixed, or switched off', () => {
  expect(busyLane({ paceMs: 50, maxPaceMs: 50 })({ tookMs: 40 })).toBe(50);
  expect(busyLane({ paceMs: 0, maxPaceMs: 192 })({ tookMs: 40 })).toBe(40);
});
