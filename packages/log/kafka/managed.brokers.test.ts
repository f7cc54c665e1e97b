import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import kafkajs from 'kafkajs';
import { pino } from 'pino';
import { startManagedKafka, type ManagedKafka } from '../../../test/brokers/managed-kafka.ts';
import { KafkaLogs } from '../conformance/kafka-logs.ts';
import { messageNumber, messages } from '../conformance/harness.ts';

const UNCLEAN = 'unclean.leader.election.enable';

let server: ManagedKafka;
let admin: kafkajs.Admin;
const logs = new KafkaLogs(() => ({ brokers: server.brokers }));
beforeAll(async () => {
  server = await startManagedKafka();
  admin = new kafkajs.Kafka({ brokers: server.direct, logLevel: kafkajs.logLevel.NOTHING }).admin();
  await admin.connect();
});
afterEach(async () => {
  server.hidesSetting = false;
  await logs.close();
});
afterAll(async () => {
  await admin.disconnect();
  await server.remove();
});

async function settingOf(name: string, setting: string): Promise<string | undefined> {
  const resources = [{ type: kafkajs.ConfigResourceTypes.TOPIC, name, configNames: [setting] }];
  const found = await admin.describeConfigs({ resources, includeSynonyms: false });
  return found.resources[0]?.configEntries[0]?.configValue;
}

describe.each(['kafkajs', 'platformatic'] as const)('a managed cluster through %s', (client) => {
  async function open() {
    const lines: unknown[] = [];
    const logger = pino({ level: 'warn' }, { write: (line) => lines.push(JSON.parse(line)) });
    return { log: await logs.open({ client, logger }), lines };
  }

  test('a topic is created without the rejected setting, and a group reads what was published', async () => {
    const [{ log, lines }, name] = [await open(), `safe-${client}`];
    await log.ensureTopics([{ name, partitions: 1 }]);
    await log.ensureTopics([{ name, partitions: 1 }]);
    expect(lines).toEqual([]);
    expect(await settingOf(name, 'message.timestamp.type')).toBe('LogAppendTime');
    await log.publish(name, messages(10));
    const [read, all] = [[] as number[], Promise.withResolvers<void>()];
    const subscription = await log.subscribe({ group: name, topics: [name] }, async (batch) => {
      if (read.push(...batch.map(messageNumber)) === 10) all.resolve();
    });
    await all.promise;
    await subscription.stop();
    expect(read).toEqual([...Array(10).keys()]);
    const [committed] = await admin.fetchOffsets({ groupId: name, topics: [name] });
    expect(committed?.partitions).toMatchObject([{ offset: '10' }]);
  });

  test('an unsafe value that cannot be changed is named, and the other settings are corrected', async () => {
    const [{ log, lines }, name] = [await open(), `unsafe-${client}`];
    await admin.createTopics({ topics: [{ topic: name, configEntries: [{ name: UNCLEAN, value: 'true' }] }] });
    await log.ensureTopics([{ name, partitions: 1, acceptExisting: true }]);
    expect(await settingOf(name, 'retention.ms')).toBe('-1');
    expect(lines).toMatchObject([
      { msg: 'settings of the topic corrected' },
      { msg: expect.stringContaining('may lose records'), topic: name, settings: { [UNCLEAN]: 'false' } },
    ]);
  });

  test('a value that the broker does not report gets a warning', async () => {
    server.hidesSetting = true;
    const [{ log, lines }, name] = [await open(), `hidden-${client}`];
    await log.ensureTopics([{ name, partitions: 1 }]);
    expect(lines).toMatchObject([{ msg: expect.stringContaining(`neither reports nor accepts ${UNCLEAN}`) }]);
  });
});
