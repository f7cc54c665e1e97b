import { expect, test } from '@jest/globals';
import { ScanCursor } from './scan-cursor.ts';

const settings = { trailMs: 2_000, fullScanMs: 10_000 };

/** Simulates a scan every 100 ms that sees the ids in `seen`, and returns where each scan began. */
function walks(floor: ScanCursor, from: number, seen: number[]): number[] {
  return seen.map((id, n) => {
    const began = floor.positionAt(from + n * 100);
    floor.markSeen(id);
    floor.endPass(from + n * 100 + 1);
    return began;
  });
}

const ids = (count: number, first = 1) => Array.from({ length: count }, (_, n) => first + n);

test('it begins at the beginning and trails what was seen by two seconds', () => {
  const starts = walks(new ScanCursor(settings), 50_000, ids(60));
  expect(starts[0]).toBe(0);
  for (const [n, start] of starts.entries()) expect(start).toBeLessThanOrEqual(Math.max(0, n - 20));
  expect(starts.at(-1)).toBeGreaterThanOrEqual(37);
});

test('now and then everything is scanned', () => {
  const starts = walks(new ScanCursor(settings), 50_000, ids(250));
  expect(starts.flatMap((start, n) => (start === 0 && n > 25 ? [n] : []))).toEqual([100, 200]);
});

test('what was committed as an outage began is found after it, before the floor has passed it', () => {
  const floor = new ScanCursor(settings);
  walks(floor, 50_000, [...ids(30), 99]);
  const after = walks(floor, 57_000, ids(15, 100));
  for (const start of after) expect(start).toBeLessThan(31);
  expect(walks(floor, 58_500, ids(20, 115)).at(-1)).toBeGreaterThan(99);
});

test('walks that fail do not count', () => {
  const floor = new ScanCursor(settings);
  walks(floor, 50_000, [...ids(30), 99]);
  for (let now = 53_000; now < 57_000; now += 100) expect(floor.positionAt(now)).toBeLessThan(31);
});

test('after a change of leader the scan begins at the first row', () => {
  const floor = new ScanCursor(settings);
  walks(floor, 50_000, ids(60));
  floor.reset();
  expect(floor.positionAt(56_100)).toBe(0);
  floor.endPass(56_101);
  expect(floor.positionAt(56_200)).toBe(0);
});
