import { randomUUID } from 'node:crypto';
import { afterAll, expect, test } from '@jest/globals';
import kafkajs from 'kafkajs';
import { sharedServers } from '../../../test/brokers/servers.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { KafkaLogs } from '../conformance/kafka-logs.ts';
import { unwrapForeign } from '../foreign.ts';
import type { LogRecord } from '../port.ts';

const logs = new KafkaLogs(() => ({ brokers: sharedServers().kafka.map((each) => `PLAINTEXT://${each}`) }));
afterAll(() => logs.close());

test.each(['kafkajs', 'platformatic'] as const)(
  "%s gives another producer's records with all their bytes",
  async (client) => {
    const [log, topic] = [await logs.open({ client }), randomUUID()];
    await log.ensureTopics([{ name: topic, partitions: 1 }]);
    const [bytes, traceparent] = [Buffer.from([0, 255, 1]), `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01`];
    const producer = new kafkajs.Kafka({
      brokers: sharedServers().kafka,
      logLevel: kafkajs.logLevel.NOTHING,
    }).producer();
    await producer.connect();
    const messages = [
      { key: bytes, value: bytes, headers: { bytes, traceparent } },
      { key: 'ø', value: null },
      { value: '{"type":"x"}' },
    ];
    await producer
      .send({ topic, messages, compression: kafkajs.CompressionTypes.GZIP })
      .finally(() => producer.disconnect());
    const read: LogRecord[] = [];
    await log.subscribe({ group: topic, topics: [topic], isForeign: true }, async (batch) => void read.push(...batch));
    await waitUntil('three records', () => read.length === 3);
    expect(read).toMatchObject([
      { key: expect.stringMatching(/^sha256:/), envelope: { traceparent } },
      { key: 'ø' },
      { key: `${topic}/0@2` },
    ]);
    expect(read.map(({ envelope }) => unwrapForeign(envelope))).toMatchObject([
      { key: bytes, value: bytes, headers: [['bytes', bytes], expect.anything()] },
      { value: null },
      { key: null, value: Buffer.from('{"type":"x"}') },
    ]);
  },
);

test.each(['kafkajs', 'platformatic'] as const)(
  '%s skips an aborted transaction, and reads a topic that is created anew',
  async (client) => {
    const [log, topic] = [await logs.open({ client }), randomUUID()];
    const kafka = new kafkajs.Kafka({
      brokers: sharedServers().kafka,
      logLevel: kafkajs.logLevel.NOTHING,
      retry: { retries: 10 },
    });
    const [admin, plain, producer] = [
      kafka.admin(),
      kafka.producer(),
      kafka.producer({ transactionalId: topic, idempotent: true }),
    ];
    const create = () => admin.createTopics({ topics: [{ topic, numPartitions: 1 }], waitForLeaders: false });
    const keys: string[] = [];
    try {
      await Promise.all([
        log.ensureTopics([{ name: topic, partitions: 1 }]),
        admin.connect(),
        plain.connect(),
        producer.connect(),
      ]);
      await log.subscribe(
        { group: topic, topics: [topic], isForeign: true },
        async (batch) => void keys.push(...batch.map(({ key }) => key)),
      );
      for (const key of ['abort', 'commit'] as const) {
        const transaction = await producer.transaction();
        await transaction.send({ topic, messages: [{ key, value: '{}' }] });
        await transaction[key]();
      }
      await waitUntil('the committed record', () => keys.includes('commit'));
      await admin.deleteTopics({ topics: [topic] });
      await waitUntil('the new topic', create);
      await plain.send({ topic, messages: [{ key: 'anew', value: '{}' }] });
      await waitUntil('the record of the new topic', () => keys.includes('anew'));
      expect(keys).toEqual(['commit', 'anew']);
    } finally {
      await Promise.all([admin, plain, producer].map((each) => each.disconnect()));
    }
  },
  90_000,
);
