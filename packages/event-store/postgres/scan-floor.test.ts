import { expect, test } from '@jest/globals';
import { ScanFloor } from './scan-floor.ts';

const START = Number.MIN_SAFE_INTEGER;

/** Returns a floor whose three full scans have each taken this long, and a function that scans a second later. */
function afterFullScans(tookMs: number) {
  let now = 0;
  const floor = new ScanFloor({ elapsed: () => now });
  function scan(first: number, ms = 0): number {
    now += 1_000;
    const { from, end } = floor.begin();
    now += ms;
    end(first);
    return from;
  }
  for (const first of [10, 20, 30]) scan(first, tookMs);
  return { floor, scan };
}

test('scans begin at the start while that is cheap', () => {
  const { scan } = afterFullScans(1);
  expect([40, 50, 60].map((first) => scan(first))).toEqual([START, START, START]);
});

test('once full scans are slow, the others begin where the scans of the last seconds have found their first row', () => {
  const { scan } = afterFullScans(25);
  expect([40, 50, 60, 70, 80].map((first) => scan(first))).toEqual([19, 29, 39, 49, START]);
});

test('a row that is written below the floor during a scan is found by the next', () => {
  const { floor, scan } = afterFullScans(25);
  const running = floor.begin();
  floor.lowerTo(5);
  running.end(40);
  expect(scan(5)).toBe(4);
});
