import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { backlogOf, replicasForDelay, replicasForRecords } from './lag.ts';
import { simulateConsumers } from '../../test/fixtures/simulated-consumers.ts';

test('replicas share a backlog, and each has a partition', () => {
  const lag = [0, 1, 2].map((partition) => ({ topic: 'any', partition, committed: 10, next: 10 + 70 * partition }));
  expect(backlogOf(lag)).toEqual({ records: 210, partitions: 3 });
  expect(replicasForRecords(backlogOf(lag), 100)).toBe(3);
  expect(replicasForRecords(backlogOf(lag), 150)).toBe(2);
  expect(replicasForRecords(backlogOf(lag), 10)).toBe(3);
  expect(replicasForRecords({ records: 0, partitions: 3 }, 10)).toBe(0);
});

const isRecentShrink = (change: { tick: number; by: number } | undefined, now: number) =>
  change !== undefined && change.by < 0 && now - change.tick < 600;

describe('a target for the delay', () => {
  test('is met without a threshold, by as many replicas as the work needs', () => {
    const { sizes, delays } = simulateConsumers({ arriving: () => 100, perReplica: 20, partitions: 32 });
    expect(delays.at(-1)).toBeLessThan(5);
    expect(sizes.at(-1)).toBe(6);
  });

  test.each([100, 250, 1_000, 5_000])(
    'the pace of a replica that commits every %i ms is learned as it is',
    (commitEveryMs) => {
      const load = { arriving: () => 100, perReplica: 20, partitions: 32, backlog: 5_000 };
      const { learned, sizes } = simulateConsumers({ ...load, commitEveryMs });
      expect(learned).toBeGreaterThan(18);
      expect(learned).toBeLessThan(22);
      expect(sizes.at(-1)).toBeGreaterThanOrEqual(6);
    },
  );

  test('a constant load is carried, and leaves the size alone once it is found', () =>
    fc.assert(
      fc.property(
        fc.record({
          arriving: fc.integer({ min: 1, max: 400 }),
          perReplica: fc.integer({ min: 20, max: 200 }),
          partitions: fc.constant(32),
          backlog: fc.integer({ min: 0, max: 20_000 }),
        }),
        (consumers) => {
          const { sizes, delays } = simulateConsumers({ ...consumers, arriving: () => consumers.arriving });
          const late = sizes.slice(-sizes.length / 3);
          expect(Math.max(...late) - Math.min(...late)).toBe(0);
          expect(delays.at(-1)).toBeLessThan(5);
          expect(late.at(-1)).toBeLessThanOrEqual(Math.ceil(consumers.arriving / consumers.perReplica / 0.7) + 1);
        },
      ),
      { seed: 1, numRuns: 25 },
    ));

  test.each<[string, (second: number) => number]>([
    ['a step', (second) => (second < 120 ? 20 : 400)],
    ['a ramp', (second) => 10 + second / 2],
    ['days', (second) => 200 - 180 * Math.cos((2 * Math.PI * second) / 900)],
    ['bursts', (second) => (second % 40 < 2 ? 600 : 5)],
  ])('%s: what waits is handled, and no replica is taken away that is wanted again at once', (_, arriving) => {
    const { sizes, delays } = simulateConsumers({ arriving, perReplica: 50, partitions: 32, minutes: 30 });
    expect(delays.at(-1)).toBeLessThan(5);
    const changes = sizes.flatMap((size, tick) =>
      size === (sizes[tick - 1] ?? 1) ? [] : [{ tick, by: size - sizes[tick - 1]! }],
    );
    const regretted = changes.filter(({ tick, by }, at) => by > 0 && isRecentShrink(changes[at - 1], tick));
    expect(regretted).toEqual([]);
    expect(changes.length).toBeLessThan(40);
  });
});

test('a recorded load is followed up and down, once for each burst', () => {
  // The file has the order events per second, recorded on a kind cluster: three orders a second, a pause, then
  // `make demo`.
  const file = new URL('../../test/fixtures/recorded-load.json', import.meta.url);
  const recorded = JSON.parse(readFileSync(file, 'utf8')) as number[];
  const arriving = (second: number) => recorded[Math.floor(second) % recorded.length]!;
  const minutes = (3 * recorded.length) / 60;
  const { sizes, delays } = simulateConsumers({ arriving, perReplica: 50, partitions: 32, minutes });
  expect(sizes.filter((size, tick) => size > 1 && sizes[tick - 1] === 1)).toHaveLength(3);
  expect(Math.max(...sizes)).toBeLessThanOrEqual(Math.ceil(Math.max(...recorded) / 50));
  expect(delays.filter((seconds) => seconds > 5).length / delays.length).toBeLessThan(0.02);
});

test('to nothing when nothing waits or comes, and back at once', () => {
  const load = { partitions: 4, records: 0 };
  const pace = { last: { at: 0, written: 0, handled: 0, replicas: 0, partitions: 4 }, arriving: 0.01, atLeast: 0 };
  for (const perReplica of [undefined, 50]) {
    const replicas = (records: number, current: number) =>
      replicasForDelay({ ...load, records }, { ...pace, perReplica }, { targetMs: 5_000, current });
    expect([replicas(0, 1), replicas(1, 0), replicas(1, 1)]).toEqual([0, 1, 1]);
  }
});
