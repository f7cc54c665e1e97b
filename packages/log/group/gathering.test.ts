import { expect, test } from '@jest/globals';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { messages } from '../conformance/harness.ts';
import { memoryLog } from '../memory/log.ts';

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
