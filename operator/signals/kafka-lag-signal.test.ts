import { expect, test } from '@jest/globals';
import type { GroupLag } from '@tradewind/log/port.ts';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { KafkaLagSignal } from './kafka-lag-signal.ts';

/** Opens a lag signal, and returns a function that feeds it one second's lag and returns the desired replicas. */
function openSignal() {
  const clock = new VirtualClock();
  let lag: GroupLag[] = [];
  const readLag = () => Promise.resolve({ state: 'read' as const, lag });
  const signal = new KafkaLagSignal({ group: 'any', targetDelay: '5s' }, { readLag }, clock);
  return async (found: GroupLag[], replicas: { ready: number; set: number }) => {
    lag = found;
    const reading = await signal.read({ ...replicas, pods: [] });
    await clock.sleep(1_000);
    return reading.state === 'read' ? reading.replicas : undefined;
  };
}

test('a partition that the group begins with does not make its replicas look fast', async () => {
  const readSignal = openSignal();
  let wanted: number | undefined;
  for (let second = 0; second < 60; second += 1) {
    const partition = (number: number, first: number) => ({
      topic: 'any',
      partition: number,
      committed: first + 10 * second,
      next: first + 100 * second + 1,
    });
    // Old records have been deleted: positions do not begin at 0.
    const lag = [partition(0, 5_000_000), ...(second < 5 ? [] : [partition(1, 3_000_000), partition(2, 4_000_000)])];
    wanted = await readSignal(lag, { ready: 1, set: 1 });
  }
  expect(wanted).toBe(3);
});

test('until it is known what a replica can do, the size stays while some are not ready, and shrinks when little is left to do', async () => {
  const read = openSignal();
  let written = 0;
  const readSignal = (arriving: number, ready: number) => {
    const committed = written;
    written += arriving;
    const lag = Array.from({ length: 8 }, (_, partition) => ({
      topic: 'any',
      partition,
      committed,
      next: committed + 1,
    }));
    return read(lag, { ready, set: 4 });
  };
  for (let second = 0; second < 10; second += 1) await readSignal(100, 4);
  for (let second = 10; second < 60; second += 1) expect(await readSignal(100, second < 30 ? 4 : 3)).toBe(4);
  for (let second = 60; second < 90; second += 1) await readSignal(10, 4);
  expect(await readSignal(10, 4)).toBe(1);
});

test('a replica that has just begun to read does not look slow', async () => {
  const readSignal = openSignal();
  // The replica starts late in the second interval, then handles 100 records a second.
  for (const done of [0, 0, 5, 105, 205, 305]) {
    const lag = Array.from({ length: 50 }, (_, partition) => ({
      topic: 'any',
      partition,
      committed: done / 50,
      next: 20,
    }));
    expect(await readSignal(lag, { ready: 1, set: 1 })).toBeLessThanOrEqual(3);
  }
});

test.each([{ perReplica: 1 }, { targetDelay: '5s' }])(
  'a lag up to the threshold starts no replica (%o)',
  async (goal) => {
    const clock = new VirtualClock();
    let next = 0;
    const readLag = async () => ({ state: 'read' as const, lag: [{ topic: 'any', partition: 0, committed: 0, next }] });
    const signal = new KafkaLagSignal({ group: 'any', threshold: 3, ...goal }, { readLag }, clock);
    for (; next <= 4; next += 1) {
      expect(await signal.read({ ready: 0, set: 0, pods: [] })).toMatchObject({
        value: next,
        replicas: next > 3 ? 1 : 0,
      });
      await clock.sleep(1_000);
    }
  },
);

test('a group without a position in the topics that count keeps one replica', async () => {
  expect(await openSignal()([], { ready: 12, set: 12 })).toBe(1);
});
