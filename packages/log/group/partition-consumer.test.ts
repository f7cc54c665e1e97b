import { expect, test } from '@jest/globals';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { PartitionConsumer } from './partition-consumer.ts';

test('positions are committed four times a second, and once a second while commits are slow', async () => {
  const clock = new VirtualClock();
  let [commitMs, commits, next] = [0, 0, 0];
  const commit = async () => {
    commits += 1;
    await clock.sleep(commitMs);
    return true;
  };
  const consumer = new PartitionConsumer(
    { lease: { group: 'g', topic: 't', partition: 0, member: 'm', epoch: 1 }, position: 0 },
    {
      clock,
      store: { commit },
      handle: async () => undefined,
      hasValidLease: () => true,
      onIdle: () => undefined,
      listen: () => () => undefined,
    },
  );
  const perSecond = [];
  for (commitMs of [5, 100, 5]) {
    commits = 0;
    for (let ms = 0; ms < 20_000; ms += 50) await clock.sleep(50).then(() => consumer.skipTo((next += 1)));
    perSecond.push(Math.round(commits / 20));
  }
  await consumer.drain();
  expect(perSecond).toEqual([4, 1, 4]);
});
