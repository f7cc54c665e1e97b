import { expect, test } from '@jest/globals';
import { VirtualClock } from '../../../test/virtual-clock.ts';
import { messages } from '../conformance/harness.ts';
import { memoryLog } from '../memory/log.ts';
import { Gathering } from './gathering.ts';

/** Publishes `count` records after each of the pauses. @returns for each batch, when it began and its size */
async function batchesAfter(pausesMs: number[], count = 1): Promise<[atMs: number, records: number][]> {
  const clock = new VirtualClock();
  const log = memoryLog({ clock });
  await log.ensureTopics([{ name: 't', partitions: 1 }]);
  const start = clock.now();
  const batches: [number, number][] = [];
  await log.subscribe({ group: 'g', topics: ['t'], gatherMs: 50, maxBatchSize: 100 }, async (batch) => {
    batches.push([clock.now() - start, batch.length]);
  });
  for (const ms of pausesMs) await clock.sleep(ms).then(() => log.publish('t', messages(count)));
  await clock.sleep(1_000);
  await log.close();
  return batches;
}

test('a record after a quiet time is handled at once', async () => {
  expect(await batchesAfter([100, 60])).toEqual([
    [100, 1],
    [160, 1],
  ]);
});

test('records that keep coming are handled once in an interval, and the last ones soon after they pause', async () => {
  expect(await batchesAfter([100, ...Array<number>(16).fill(7)])).toEqual([
    [100, 1],
    [150, 7],
    [200, 7],
    [222, 2],
  ]);
});

test('under load, the pauses between publishes do not end the gathering', async () => {
  expect(await batchesAfter([100, 20, 20], 30)).toEqual([
    [100, 30],
    [150, 60],
  ]);
});

test('a backlog does not wait', async () => {
  expect(await batchesAfter([100], 250)).toEqual([
    [100, 100],
    [100, 100],
    [100, 50],
  ]);
});

test.each([
  ['waits for a second one, while they come in pairs', 50, [0, 5, 100], 10],
  ['does not wait once one has come alone', 50, [0, 5, 100, 200], 0],
  ['does not wait for the other partitions of a commit', 50, [0, 0.5, 100], 0],
  ['does not wait for one that would come too late', 50, [0, 20, 100], 0],
  ['never waits for a saga', 2, [0, 1, 2, 100], 0],
])('the first record after a quiet time %s', (_, intervalMs, arrivals, delay) => {
  const gathering = new Gathering(intervalMs);
  for (const at of arrivals) gathering.recordArrival(at);
  expect(gathering.delayAt(arrivals.at(-1)!)).toBe(delay);
});
