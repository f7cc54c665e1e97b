import { expect, test } from '@jest/globals';
import { SharedWakeup } from '@tradewind/chassis/hints/shared-wakeup.ts';
import { HintedWaiters } from '@tradewind/chassis/hints/waiters.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { messages } from '../conformance/harness.ts';
import { memoryLog } from '../memory/log.ts';

/**
 * Publishes `count` records after each of the pauses.
 * @param waitsAtMs when somebody begins to wait. Without it, the subscription does not know who waits.
 * @returns for each batch, when it began and its size
 */
async function batchesAfter(pausesMs: number[], count = 1, waitsAtMs?: number) {
  const clock = new VirtualClock();
  const waiters = new HintedWaiters('views', clock, new SharedWakeup(localWakeup(), clock));
  if (waitsAtMs !== undefined && waitsAtMs < Infinity) clock.after(waitsAtMs, () => waiters.announce());
  const log = memoryLog({ clock });
  await log.ensureTopics([{ name: 't', partitions: 1 }]);
  const start = clock.now();
  const batches: [number, number][] = [];
  const options = { gatherMs: 50, maxBatchSize: 100, ...(waitsAtMs !== undefined && { waiters }) };
  await log.subscribe({ group: 'g', topics: ['t'], ...options }, async (batch) => {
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

const STEADY = Array<number>(30).fill(70);
const timesAfter = (ms: number, batches: [number, number][]) => batches.map(([at]) => at).filter((at) => at > ms);

test('after a second of steady traffic that nobody waits for, batches are a quarter of a second apart', async () => {
  expect(timesAfter(1_000, await batchesAfter(STEADY, 1, Infinity))).toEqual([
    1_050, 1_120, 1_250, 1_500, 1_750, 2_000, 2_250,
  ]);
});

test('a member that does not know who waits never rests', async () => {
  expect(await batchesAfter(STEADY)).toHaveLength(STEADY.length);
});

test('a rest ends as soon as somebody waits', async () => {
  expect(timesAfter(1_200, await batchesAfter(STEADY, 1, 1_390)).slice(0, 4)).toEqual([1_250, 1_390, 1_410, 1_470]);
});

test('the first record after a gap in the traffic is handled at once again', async () => {
  expect((await batchesAfter([...STEADY, 700, 70], 1, Infinity)).slice(-2)).toEqual([
    [2_800, 1],
    [2_870, 1],
  ]);
});
