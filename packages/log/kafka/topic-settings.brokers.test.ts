import { isDeepStrictEqual } from 'node:util';
import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals';
import kafkajs from 'kafkajs';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { startKafka, type KafkaServer } from '../../../test/brokers/containers.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { KafkaLogs } from '../conformance/kafka-logs.ts';
import { messageNumber, messages, readTopic } from '../conformance/harness.ts';

/** Broker defaults that would lose or refuse records unless a topic overrides them. */
const HARMFUL = {
  'log.retention.ms': '1000',
  'log.roll.hours': '8760',
  'log.retention.bytes': '1',
  'log.cleanup.policy': 'compact',
  'log.message.timestamp.type': 'CreateTime',
  'message.max.bytes': '2000',
  'compression.type': 'zstd',
  'unclean.leader.election.enable': 'true',
  'log.retention.check.interval.ms': '200',
  'log.initial.task.delay.ms': '200',
};

const NEEDED = {
  'retention.ms': '-1',
  'retention.bytes': '-1',
  'segment.ms': '604800000',
  'cleanup.policy': 'delete',
  'message.timestamp.type': 'LogAppendTime',
  'max.message.bytes': '1048588',
  'unclean.leader.election.enable': 'false',
};

let server: KafkaServer | undefined;
let admin: kafkajs.Admin;
const logs = new KafkaLogs(() => ({ brokers: server?.brokers ?? [] }));
beforeAll(async () => {
  server = await startKafka(HARMFUL);
  admin = new kafkajs.Kafka({ brokers: server.brokers, logLevel: kafkajs.logLevel.NOTHING }).admin();
  await admin.connect();
});
afterEach(() => logs.close());
afterAll(async () => {
  await admin.disconnect();
  await server?.remove();
});

async function settingsOf(name: string): Promise<Record<string, string>> {
  const resources = [{ type: kafkajs.ConfigResourceTypes.TOPIC, name, configNames: Object.keys(NEEDED) }];
  const { resources: found } = await admin.describeConfigs({ resources, includeSynonyms: false });
  return Object.fromEntries((found[0]?.configEntries ?? []).map((entry) => [entry.configName, entry.configValue]));
}

/** A broker learns of a changed setting a moment after the controller has accepted it. */
async function expectNeededSettings(name: string): Promise<void> {
  const isSet = async () => isDeepStrictEqual(await settingsOf(name), NEEDED);
  await waitUntil('the settings', isSet, { withinMs: 10_000 }).catch(() => undefined); // The assertion shows the difference.
  expect(await settingsOf(name)).toEqual(NEEDED);
}

for (const client of ['kafkajs', 'platformatic'] as const) {
  const open = () => logs.open({ client });

  test(`a topic keeps every record, whatever its broker does by default, through ${client}`, async () => {
    const [log, name] = [await open(), `created-${client}`];
    await log.ensureTopics([{ name, partitions: 1 }]);
    await expectNeededSettings(name);
    await log.publish(name, messages(200, { keys: 2 }));
    await systemClock.sleep(2_000);
    expect((await readTopic(log, name)).map(messageNumber)).toEqual(Array.from({ length: 200 }, (_, n) => n));
  });

  test(`a topic that exists with harmful settings is corrected, through ${client}`, async () => {
    const [log, name] = [await open(), `existing-${client}`];
    await admin.createTopics({ topics: [{ topic: name, numPartitions: 1 }], waitForLeaders: true });
    expect(await settingsOf(name)).toMatchObject({ 'cleanup.policy': 'compact', 'retention.bytes': '1' });
    await log.ensureTopics([{ name, partitions: 1 }]);
    await expectNeededSettings(name);
  });
}
