import { expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { logConfig } from '@tradewind/host/config.ts';
import { message } from '@tradewind/log/conformance/harness.ts';
import { memoryLog } from '@tradewind/log/memory/log.ts';
import { Registry } from 'prom-client';
import { z } from 'zod';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { backlogOf } from '../plan/lag.ts';
import { plan, type Reading } from '../plan/plan.ts';
import { KafkaLagReader, openLagReader } from './kafka-lag.ts';

test('each attempt to connect tells why it failed, not only the first', async () => {
  const settings = z.object(logConfig).parse({ KAFKA_BROKERS: '127.0.0.1:9', KAFKA_CA_FILE: '/nowhere/ca.crt' });
  const logger = systemLogger({ level: 'silent' });
  const time = new VirtualClock();
  const reader = openLagReader('any', settings, {
    clock: { ...clock, ...onlyWaits(time) },
    random,
    logger,
    metrics: new Registry(),
  });
  for (const attempt of [1, 2, 3]) {
    expect([attempt, await reader.read({ group: 'any' })]).toEqual([
      attempt,
      { state: 'unreadable', problem: 'KAFKA_CA_FILE: /nowhere/ca.crt cannot be read' },
    ]);
    await time.sleep(60_000);
  }
});

function onlyWaits(time: VirtualClock) {
  return {
    elapsed: () => time.elapsed(),
    sleep: time.sleep.bind(time),
    after: time.after.bind(time),
  };
}

test('a server that refuses is asked again after a while, not with each reconcile', async () => {
  const time = new VirtualClock();
  let asked = 0;
  const lag = [{ topic: 'any', partition: 0, committed: 1, next: 2 }];
  const reader = new KafkaLagReader(async () => {
    asked += 1;
    if (asked < 3) throw new Error('wrong password');
    return { lag: async () => lag, ends: async () => [], close: async () => undefined };
  }, time);
  const found: string[] = [];
  for (let round = 0; round < 100; round += 1) {
    found.push((await reader.read({ group: 'any' })).state);
    await time.sleep(100);
  }
  expect(asked).toBe(3);
  expect(found[0]).toBe('unreadable');
  expect(found.at(-1)).toBe('read');
});

test('a group that has read nothing, or that Kafka forgot, gets a replica to begin with', async () => {
  const reader = new KafkaLagReader(
    async () => ({ lag: async () => [], ends: async () => [], close: async () => undefined }),
    clock,
  );
  const reading = { signal: 'any', ...(await reader.read({ group: 'any' })) } as Reading;
  const bounds = { minReplicas: 0, maxReplicas: 4, scaleDownAfterSeconds: 60 };
  expect(plan({ bounds, current: 0, readings: [reading], history: [] }, 0)).toMatchObject({
    replicas: 1,
    reason: 'SignalUnreadable',
  });
});

test('partitions that a group has not begun with count if it reads from the beginning, and only in its topics', async () => {
  const log = memoryLog({ clock });
  for (const name of ['letters', 'other']) {
    await log.ensureTopics([{ name, partitions: 4 }]);
    await log.publish(
      name,
      Array.from({ length: 100 }, (_, n) => message(`key-${n}`, n)),
    );
  }
  await log.seek('new', 'letters', { partition: 2, offset: 3 });
  const reader = new KafkaLagReader(async () => log, clock);
  const backlog = async (fromBeginning?: boolean) => {
    const reading = await reader.read({ group: 'new', fromBeginning });
    return reading.state === 'read' && backlogOf(reading.lag);
  };
  expect(await backlog()).toEqual({ records: (await log.ends('letters'))[2]!.next - 3, partitions: 1 });
  expect(await backlog(true)).toEqual({ records: 97, partitions: 4 });
  await reader.close();
});
