import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { ProduceAcks, Producer, stringSerializers } from '@platformatic/kafka';
import { Kafka, type Message } from 'cloudevents';
import kafkajs from 'kafkajs';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom } from '@tradewind/chassis/system/random.ts';
import { sharedServers } from '../../../test/brokers/servers.ts';
import { message, messageNumber, messages, readTopic, until } from '../conformance/harness.ts';
import { KafkaLogs } from '../conformance/kafka-logs.ts';
import type { Log, LogRecord } from '../port.ts';
import { isUnreadable } from '../unreadable.ts';

const CODECS = ['gzip', 'snappy', 'lz4', 'zstd'] as const;
const SECOND_MS = 1_000;

const kafka = () => new kafkajs.Kafka({ brokers: sharedServers().kafka, logLevel: kafkajs.logLevel.NOTHING });
const upTo = (count: number) => Array.from({ length: count }, (_, n) => n);

/** Creates a topic with one partition, as an administrator would, and has the broker compress it with this codec. */
async function createPacked(topic: string, codec: string): Promise<void> {
  const admin = kafka().admin();
  await admin.connect();
  const configEntries = [{ name: 'compression.type', value: codec }];
  await admin.createTopics({ topics: [{ topic, numPartitions: 1, configEntries }], waitForLeaders: true });
  await admin.disconnect();
}

describe.each(['kafkajs', 'platformatic'] as const)('what others write to a topic, read through %s', (client) => {
  const logs = new KafkaLogs(() => ({ brokers: sharedServers().kafka, client }));
  const open = (clock: Clock = systemClock) => logs.open({ clock });
  const named = (what: string) => `${what}-${client}-${systemRandom.id()}`;
  const other = kafka().producer({ idempotent: true, maxInFlightRequests: 1, transactionalId: named('other') });
  beforeAll(() => other.connect());
  afterAll(() => other.disconnect());
  afterEach(() => logs.close());

  async function consume(log: Log, topic: string): Promise<LogRecord[]> {
    const seen: LogRecord[] = [];
    await log.subscribe({ group: topic, topics: [topic] }, async (batch) => void seen.push(...batch));
    return seen;
  }

  test.each(CODECS)('a topic whose broker packs records by %s is read whole', async (codec) => {
    const [log, topic] = [await open(), named(codec)];
    await createPacked(topic, codec);
    await log.ensureTopics([{ name: topic, partitions: 1 }]);
    await log.publish(topic, messages(500));
    await log.publish(topic, [message('large', 500, { n: 500, text: 'packed '.repeat(50_000) })]);
    expect((await readTopic(log, topic)).map(messageNumber)).toEqual(upTo(501));
    const seen = await consume(log, topic);
    await until('a group has read them all', () => seen.length === 501);
    expect(seen.map(messageNumber)).toEqual(upTo(501));
  });

  test.each(CODECS)('records that another publisher packed by %s are read', async (compression) => {
    const [log, topic] = [await open(), named(`by-other-${compression}`)];
    await log.ensureTopics([{ name: topic, partitions: 1 }]);
    const producer = new Producer({
      clientId: 'other',
      bootstrapBrokers: sharedServers().kafka,
      serializers: stringSerializers,
    });
    const sent = messages(100).map(({ key, envelope }) => ({ topic, key, value: JSON.stringify(envelope) }));
    await producer.send({ messages: sent, compression, acks: ProduceAcks.ALL });
    await producer.close();
    expect((await readTopic(log, topic)).map(messageNumber)).toEqual(upTo(100));
  });

  test('what is no message comes as an unreadable record in its place, and the rest as ever', async () => {
    const [log, topic] = [await open(), named('odd')];
    await log.ensureTopics([{ name: topic, partitions: 1 }]);
    const values = ['no JSON', null, 'null', '42', '{"no":"type"}', JSON.stringify(message('key', 5).envelope)];
    await other.send({ topic, messages: values.map((value) => ({ key: 'key', value })) });
    const seen = await consume(log, topic);
    await until('all came', () => seen.length === values.length);
    expect(seen.map(isUnreadable)).toEqual([true, true, true, true, true, false]);
    expect(seen.map(({ key, offset }) => [key, offset])).toEqual(upTo(6).map((n) => ['key', n]));
    await until('the group is past them', async () => (await log.lag(topic))[0]?.committed === 6);
    expect(await readTopic(log, topic)).toEqual(seen);
  });

  test('a group whose topic ends on the marker of a transaction is not behind, and does not ask without a pause', async () => {
    let requests = 0;
    const after: Clock['after'] = (ms, task) => {
      if (ms > SECOND_MS) requests += 1; // A timer this long is the timeout of one request.
      return systemClock.after(ms, task);
    };
    const [log, topic] = [await open({ ...systemClock, after }), named('marked')];
    await log.ensureTopics([{ name: topic, partitions: 1 }]);
    for (const n of [0, 1]) {
      const transaction = await other.transaction();
      await transaction.send({ topic, messages: [{ key: 'key', value: JSON.stringify(message('key', n).envelope) }] });
      await transaction.commit();
    }
    const seen = await consume(log, topic);
    await until('the group is not behind', async () =>
      (await log.lag(topic)).every((each) => each.committed === each.next),
    );
    expect(seen.map(messageNumber)).toEqual([0, 1]);
    expect((await readTopic(log, topic)).map(messageNumber)).toEqual([0, 1]);
    requests = 0;
    await systemClock.sleep(2 * SECOND_MS);
    expect(requests).toBeLessThan(20);
  });

  test('libraries for CloudEvents know its records by their content type', async () => {
    const [log, topic] = [await open(), named('cloud')];
    await log.ensureTopics([{ name: topic, partitions: 1 }]);
    const sent = message('key', 7);
    await log.publish(topic, [sent]);
    const consumer = kafka().consumer({ groupId: topic });
    await consumer.connect();
    await consumer.subscribe({ topic, fromBeginning: true });
    const received = new Promise<kafkajs.KafkaMessage>((resolve) => {
      void consumer.run({ eachMessage: async ({ message: each }) => resolve(each) });
    });
    const { key, value, headers } = await received;
    await consumer.disconnect();
    const texts = Object.fromEntries(Object.entries(headers ?? {}).map(([name, text]) => [name, String(text)]));
    const record = { key: String(key), value: String(value), headers: texts, body: String(value) } as Message;
    expect(Kafka.isEvent(record)).toBe(true);
    expect(Kafka.toEvent(record)).toMatchObject(sent.envelope);
  });
});
