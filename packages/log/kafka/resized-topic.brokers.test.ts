import { afterEach, expect, test } from '@jest/globals';
import kafkajs from 'kafkajs';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { sharedServers } from '../../../test/brokers/servers.ts';
import { messageNumber, messages, until } from '../conformance/harness.ts';
import { KafkaLogs } from '../conformance/kafka-logs.ts';
import { PartitionWatch } from '../partition-watch.ts';
import type { LogRecord } from '../port.ts';
import { partitionForKey } from '../partition.ts';

const logs = new KafkaLogs(() => ({ brokers: sharedServers().kafka }));
afterEach(() => logs.close());

test('when partitions are added, a pinned publisher keeps its keys, and a running group takes up the new ones', async () => {
  const topic = `resized-${clock.now()}`;
  const log = await logs.open();
  await log.ensureTopics([{ name: topic, partitions: 2 }]);
  const read: LogRecord[] = [];
  const reading = await log.subscribe({ group: topic, topics: [topic] }, async (batch) => void read.push(...batch));
  const sent = messages(90, { keys: 30 });
  await log.publish(topic, sent.slice(0, 30));
  await until('all are read', () => read.length === 30);

  const admin = new kafkajs.Kafka({ brokers: sharedServers().kafka, logLevel: kafkajs.logLevel.NOTHING }).admin();
  await admin.createPartitions({ topicPartitions: [{ topic, count: 6 }] }).finally(() => admin.disconnect());
  await until('the group has the new partitions', () => reading.assigned().length === 6, 40_000);
  expect(await log.ends(topic)).toHaveLength(6);

  const restarted = await logs.open();
  await restarted.ensureTopics([{ name: topic, partitions: 2, acceptExisting: true }]);
  const metrics = new Registry();
  const written = { topic, pin: async () => 2 };
  const logger = pino({ level: 'silent' });
  const watch = new PartitionWatch({ log: restarted, clock, logger, metrics, topics: [topic], written });
  await watch.publish(topic, sent.slice(30, 60));
  expect(await metrics.metrics()).toContain(`log_topic_partitions{topic="${topic}"} 6`);
  await log.publish(topic, sent.slice(60), { partitions: 6 });

  await until('all are read', () => read.length === 90);
  const placed = read.toSorted((a, b) => messageNumber(a) - messageNumber(b)).map(({ partition }) => partition);
  expect(placed).toEqual(sent.map(({ key }, n) => partitionForKey(key, n < 60 ? 2 : 6)));
});

test.each(['kafkajs', 'platformatic'] as const)('%s adds partitions, and removes none', async (client) => {
  const topic = `grown-${client}-${clock.now()}`;
  const log = await logs.open({ client });
  await log.ensureTopics([{ name: topic, partitions: 2 }]);
  for (const total of [5, 5, 3]) await log.addPartitions?.(topic, total);
  expect(await log.ends(topic)).toHaveLength(5);
});

test('an external topic is left to its owner, and counts as empty until that creates it', async () => {
  const topic = `external-${clock.now()}`;
  const [reader, owner] = [await logs.open({ externalTopics: [topic] }), await logs.open()];
  await reader.ensureTopics([{ name: topic, partitions: 4 }]);
  expect(await reader.ends(topic)).toEqual([]);
  await owner.ensureTopics([{ name: topic, partitions: 2 }]);
  expect(await reader.ends(topic)).toHaveLength(2);
});
