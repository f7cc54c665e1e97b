import { randomUUID } from 'node:crypto';
import { afterAll, expect, test } from '@jest/globals';
import kafkajs from 'kafkajs';
import { sharedServers } from '../../../test/brokers/servers.ts';
import { waitUntil } from '../../../test/wait-until.ts';
import { KafkaLogs } from '../conformance/kafka-logs.ts';
import { unwrapForeign } from '../foreign.ts';
import type { LogRecord } from '../port.ts';

const logs = new KafkaLogs(() => ({ brokers: sharedServers().kafka }));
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
