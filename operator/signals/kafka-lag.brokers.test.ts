import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { Consumer } from '@platformatic/kafka';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { logConfig } from '@tradewind/host/config.ts';
import type { ClientCertificate } from '@tradewind/log/kafka/broker-connection.ts';
import kafkajs from 'kafkajs';
import { Registry } from 'prom-client';
import { z } from 'zod';
import { ADMIN, startSecuredKafka, type SecuredKafka } from '../../test/brokers/secured-kafka.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import type { GroupMemory, KafkaLagSpec } from '../resource/signals.ts';
import { KafkaLagSignal } from './kafka-lag-signal.ts';
import { openLagReader } from './kafka-lag.ts';

const PASSWORD = 'secret';
/** Two Kafka users who may describe all topics and groups. The reader may also read the topics. */
const [DESCRIBER, READER] = ['describer', 'reader'];

let server: SecuredKafka;
let admin: kafkajs.Admin;
let plain: kafkajs.Producer;
let transactional: [kafkajs.Producer, kafkajs.Producer];
let folder: string;
const closers: (() => Promise<unknown>)[] = [];

function allow(user: string, resourceType: number, operation: number): kafkajs.AclEntry {
  const { ALLOW: permissionType } = kafkajs.AclPermissionTypes;
  const { LITERAL: resourcePatternType } = kafkajs.ResourcePatternTypes;
  const principal = `User:${user}`;
  return { principal, host: '*', resourceType, resourceName: '*', resourcePatternType, operation, permissionType };
}

beforeAll(async () => {
  folder = mkdtempSync(path.join(tmpdir(), 'kafka-lag-'));
  server = await startSecuredKafka(
    { [READER]: PASSWORD },
    {
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
      'group.initial.rebalance.delay.ms': '0',
      'log.cleaner.backoff.ms': '200',
    },
  );
  await server.addScramUser({ mechanism: 'scram-sha-256', username: DESCRIBER, password: PASSWORD });
  const { TOPIC, GROUP } = kafkajs.AclResourceTypes;
  const { DESCRIBE, READ } = kafkajs.AclOperationTypes;
  const describing = [DESCRIBER, READER, 'CN=operator'].flatMap((user) =>
    [TOPIC, GROUP].map((type) => allow(user, type, DESCRIBE)),
  );
  const createPartitioner = kafkajs.Partitioners.DefaultPartitioner;
  const retry = { initialRetryTime: 50, retries: 20, maxRetryTime: 200 };
  const producer = (transactionalId: string) => server.client.producer({ createPartitioner, transactionalId, retry });
  [admin, plain] = [server.client.admin({ retry }), server.client.producer({ createPartitioner })];
  transactional = [producer('one'), producer('other')];
  await Promise.all([admin, plain, ...transactional].map((each) => each.connect()));
  await admin.createAcls({ acl: [...describing, allow(READER, TOPIC, READ)] });
  await waitUntil('groups have a coordinator', () =>
    admin.fetchOffsets({ groupId: 'any' }).then(Array.isArray, () => false),
  );
});
afterEach(() => Promise.all(closers.splice(0).map((close) => close())));
afterAll(async () => {
  await Promise.allSettled([admin, plain, ...(transactional ?? [])].map((each) => each?.disconnect()));
  await server?.remove();
  rmSync(folder, { recursive: true });
});

const records = (count: number, value = 'any') => Array.from({ length: count }, () => ({ key: 'key', value }));
const send = (topic: string, count = 1) => plain.send({ topic, messages: records(count) });

async function createTopic(name: string, settings: Record<string, string> = {}): Promise<string> {
  const topic = `${name}-${random.id()}`;
  const configEntries = Object.entries(settings).map(([key, value]) => ({ name: key, value }));
  await admin.createTopics({ topics: [{ topic, numPartitions: 1, configEntries }], waitForLeaders: false });
  await waitUntil('the topic has a leader', () =>
    endOf(topic).then(
      (end) => end === 0,
      () => false,
    ),
  );
  return topic;
}

async function endOf(topic: string): Promise<number> {
  return Number((await admin.fetchTopicOffsets(topic))[0]?.high);
}

/**
 * Opens a transaction with records in it.
 * @returns a function that ends it, and waits until its marker is written.
 */
async function begin(topic: string, messages = records(1), producer = transactional[0]) {
  const transaction = await producer.transaction();
  await transaction.send({ topic, messages });
  return async (outcome: 'commit' | 'abort') => {
    const end = await endOf(topic);
    await transaction[outcome]();
    await waitUntil('the marker is written', async () => (await endOf(topic)) > end, { everyMs: 10 });
  };
}

/**
 * Creates a consumer that commits only when the test says so. It imitates one that commits after each handled record.
 */
async function join(groupId: string, topics: string[]) {
  const consumer = server.client.consumer({ groupId, maxWaitTimeInMs: 50, heartbeatInterval: 100 });
  await consumer.subscribe({ topics });
  await consumer.run({ autoCommit: false, eachMessage: async () => undefined });
  closers.push(() => consumer.disconnect());
  return {
    commit: (topic: string, offset: number) => consumer.commitOffsets([{ topic, partition: 0, offset: `${offset}` }]),
    leave: () => consumer.disconnect(),
  };
}

async function commitAndLeave(group: string, offsets: Record<string, number>): Promise<void> {
  const consumer = await join(group, Object.keys(offsets));
  for (const [topic, offset] of Object.entries(offsets)) await consumer.commit(topic, offset);
  await consumer.leave();
}

describe.each(['kafkajs', 'platformatic'] as const)('the lag of a group, read through %s', (client) => {
  const login = (user: string) => ({
    KAFKA_BROKERS: server.brokers.join(),
    KAFKA_MECHANISM: user === DESCRIBER ? 'scram-sha-256' : 'plain',
    KAFKA_USERNAME: user,
    KAFKA_PASSWORD: PASSWORD,
  });

  /** Opens a signal as the operator does. Its clock jumps ahead by `afterSeconds` before each reading. */
  function watch(variables: object, spec: KafkaLagSpec, memory?: GroupMemory) {
    let aheadMs = 0;
    const clock = { ...systemClock, elapsed: () => systemClock.elapsed() + aheadMs };
    const settings = z.object(logConfig).parse({ KAFKA_CLIENT: client, ...variables });
    const runtime = { clock, random, logger: systemLogger({ level: 'silent' }), metrics: new Registry() };
    const reader = openLagReader('operator', settings, runtime);
    closers.push(() => reader.close());
    const readers = { readLag: reader.read.bind(reader) };
    const signal = new KafkaLagSignal({ perReplica: 1, ...spec }, readers, clock, memory);
    return ({ set = 0, afterSeconds = 2 } = {}) => {
      aheadMs += afterSeconds * 1_000;
      return signal.read({ set, ready: set, pods: [] });
    };
  }
  const idle = { state: 'read', value: 0, replicas: 0 };
  const waiting = (value: number) => ({ state: 'read', value, replicas: 1 });

  test('with the right to read, only committed records count, though no member was ever seen', async () => {
    const topic = await createTopic('transactions');
    const [endOne, endOther] = [await begin(topic), await begin(topic, records(1), transactional[1])];
    await endOne('commit');
    await endOther('commit');
    await commitAndLeave(topic, { [topic]: 2 });
    const readSignal = watch(login(READER), { group: topic });
    expect([await endOf(topic), await readSignal()]).toMatchObject([4, idle]);

    const endLong = await begin(topic, records(500, 'x'.repeat(1_000)));
    expect(await readSignal()).toMatchObject(idle);
    await endLong('abort');
    expect(await readSignal()).toMatchObject(idle);

    const endLast = await begin(topic);
    expect(await readSignal()).toMatchObject(idle);
    await endLast('commit');
    expect(await readSignal()).toMatchObject(waiting(1));
    expect(await watch(login(READER), { group: topic })()).toMatchObject(waiting(1));
  });

  test('with Describe alone, a marker that a live member leaves stops counting, and the next record counts', async () => {
    const topic = await createTopic('marker');
    await (
      await begin(topic)
    )('commit');
    const consumer = await join(topic, [topic]);
    await consumer.commit(topic, 1);
    const readSignal = watch(login(DESCRIBER), { group: topic });
    expect(await readSignal({ set: 1 })).toMatchObject(waiting(1));
    expect(await readSignal({ set: 1, afterSeconds: 20 })).toMatchObject(idle);
    await consumer.leave();
    const { memory } = await readSignal();

    const afterRestart = watch(login(DESCRIBER), { group: topic }, memory);
    expect(await afterRestart()).toMatchObject(idle);
    await send(topic);
    expect([await readSignal(), await afterRestart()]).toMatchObject([waiting(1), waiting(1)]);
  });

  test('with Describe alone, an open transaction and offsets before the start of the log do not count', async () => {
    const topic = await createTopic('retention');
    await send(topic, 50);
    await commitAndLeave(topic, { [topic]: 10 });
    const readSignal = watch(login(DESCRIBER), { group: topic });
    expect(await readSignal()).toMatchObject(waiting(40));
    await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '50' }] });
    expect(await readSignal()).toMatchObject(idle);
    const end = await begin(topic, records(3));
    expect(await readSignal()).toMatchObject(idle);
    await end('commit');
    expect(await readSignal()).toMatchObject({ replicas: 1 });
  });

  test('a topic that the group has left does not count, also without members and after a restart', async () => {
    const [former, present] = [await createTopic('former'), await createTopic('present')];
    const group = present;
    await commitAndLeave(group, { [former]: 0, [present]: 0 });
    await send(former, 100);
    expect(await watch(login(DESCRIBER), { group, topics: [present] })()).toMatchObject(idle);
    expect(await watch(login(DESCRIBER), { group, topics: ['misspelt'] })()).toMatchObject({
      problem: expect.stringContaining('topic misspelt was never created'),
    });
    const readSignal = watch(login(DESCRIBER), { group });
    expect(await readSignal()).toMatchObject({ value: 100 });

    const consumer = await join(group, [present]);
    expect(await readSignal({ set: 1 })).toMatchObject(idle);
    await consumer.leave();
    const { memory } = await readSignal();
    const afterRestart = watch(login(DESCRIBER), { group }, memory);
    expect([await readSignal(), await afterRestart()]).toMatchObject([idle, idle]);
    await send(present);
    expect([await readSignal(), await afterRestart()]).toMatchObject([waiting(1), waiting(1)]);
  });

  test('the members of a group with the consumer protocol of Kafka 4 tell its topics too', async () => {
    const [former, present] = [await createTopic('former'), await createTopic('present')];
    await commitAndLeave(present, { [former]: 0, [present]: 0 });
    await send(former, 100);
    const consumer = new Consumer({
      clientId: 'new-protocol',
      groupId: present,
      groupProtocol: 'consumer',
      bootstrapBrokers: server.brokers,
      sasl: { ...ADMIN, mechanism: 'PLAIN' },
      maxWaitTime: 100,
    });
    closers.push(() => consumer.close(true));
    await consumer.consume({ topics: [present], autocommit: false });
    const readSignal = watch(login(DESCRIBER), { group: present });
    await waitUntil('the topics are known', async () => (await readSignal({ set: 1 })).memory?.topics !== undefined);
    expect(await readSignal({ set: 1 })).toMatchObject({ ...idle, memory: { topics: [present] } });
  });

  test('a deleted topic does not hide the lag of the others', async () => {
    const [deleted, kept] = [await createTopic('deleted'), await createTopic('kept')];
    await commitAndLeave(kept, { [deleted]: 0, [kept]: 0 });
    await Promise.all([send(deleted, 5), send(kept)]);
    const readSignal = watch(login(DESCRIBER), { group: kept, fromBeginning: true }, { topics: [deleted, kept] });
    expect(await readSignal()).toMatchObject({ value: 6 });
    await admin.deleteTopics({ topics: [deleted] });
    await waitUntil('the topic is gone', async () => !(await admin.listTopics()).includes(deleted));
    // The broker drops the topic's name, partitions and offsets one after another, and a reading in between may fail.
    await waitUntil('the lag can be read', async () => (await readSignal()).state === 'read');
    expect(await readSignal()).toMatchObject(waiting(1));
  });

  test('a client certificate that is renewed in its files is used without a restart', async () => {
    const topic = await createTopic('certificate');
    await commitAndLeave(topic, { [topic]: 0 });
    const fileOf = (name: string) => path.join(folder, `${client}-${name}.pem`);
    const files = { KAFKA_CA_FILE: fileOf('ca'), KAFKA_CERT_FILE: fileOf('cert'), KAFKA_KEY_FILE: fileOf('key') };
    const install = ({ cert, key }: ClientCertificate) => {
      writeFileSync(files.KAFKA_CERT_FILE, cert);
      writeFileSync(files.KAFKA_KEY_FILE, key);
    };
    writeFileSync(files.KAFKA_CA_FILE, server.ca);
    install(await server.issue('operator', 'expired'));
    const readSignal = watch({ KAFKA_BROKERS: server.mutualTls.join(), ...files }, { group: topic });
    expect(await readSignal()).toMatchObject({ problem: expect.stringContaining('refused the client certificate') });
    install(await server.issue('operator'));
    expect(await readSignal({ afterSeconds: 5 })).toMatchObject(idle);
  });

  if (client === 'kafkajs')
    test('with the right to read, offsets that compaction has emptied do not count', async () => {
      const topic = await createTopic('compacted', {
        'cleanup.policy': 'compact',
        'segment.ms': '1',
        'min.cleanable.dirty.ratio': '0',
      });
      await commitAndLeave(topic, { [topic]: 0 });
      await send(topic, 50);
      const readSignal = watch(login(READER), { group: topic });
      expect(await readSignal()).toMatchObject(waiting(50));
      await send(topic); // Only segments before the newest are compacted.
      await waitUntil('one record of each segment is left', async () => {
        const reading = await readSignal({ afterSeconds: 60 });
        return reading.state === 'read' && reading.value === 2;
      });
    });
});
