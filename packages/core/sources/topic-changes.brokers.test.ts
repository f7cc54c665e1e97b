import { randomUUID } from 'node:crypto';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { memoryContinuity, MemoryIdentity } from '@tradewind/event-store/memory/continuity.ts';
import { KafkaLogs } from '@tradewind/log/conformance/kafka-logs.ts';
import type { Log } from '@tradewind/log/port.ts';
import kafkajs from 'kafkajs';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { contract, service, source, z } from 'tradewind';
import { sharedServers } from '../../../test/brokers/servers.ts';
import { poll, waitUntil } from '../../../test/harness/wait-until.ts';
import { createService } from '../services/runtime/create-service.ts';
import { SystemMemory } from '../services/runtime/memory-ports.ts';

const scan = z.object({ parcelId: z.string() });
const tracking = contract('tracking', { events: { Scanned: scan } });
const brokers = sharedServers().kafka;
const kafka = new kafkajs.Kafka({ brokers, logLevel: kafkajs.logLevel.NOTHING, retry: { retries: 10 } });
const logs = new KafkaLogs(() => ({ brokers }));
const running = new Set<() => Promise<void>>();
let topic: string;
let owner: Log;

beforeEach(async () => {
  [topic, owner] = [randomUUID(), await logs.open()];
  await owner.ensureTopics([{ name: topic, partitions: 2 }]);
});
afterEach(() => stopAll().then(() => logs.close()));

async function stopAll() {
  await Promise.all([...running].map((stop) => stop()));
  running.clear();
}

const toMessages = (ids: unknown[], partition = 0) =>
  ids.map((parcelId) => ({ partition, value: JSON.stringify({ parcelId }) }));

async function write(ids: unknown[], partition = 0) {
  const producer = kafka.producer({ allowAutoTopicCreation: false });
  await producer.connect();
  await producer.send({ topic, messages: toMessages(ids, partition) }).finally(() => producer.disconnect());
}

async function createAnew({ numPartitions = 2, absentMs = 0 } = {}) {
  const admin = kafka.admin();
  await admin.connect();
  await admin.deleteTopics({ topics: [topic] });
  await clock.sleep(absentMs);
  await waitUntil('the new topic', () =>
    admin.createTopics({ topics: [{ topic, numPartitions }], waitForLeaders: false }),
  );
  await waitUntil('its leaders', () =>
    owner.ends(topic).then(
      (ends) => ends.every(({ next }) => next === 0),
      () => false,
    ),
  );
  await admin.disconnect();
}

/** Makes an installation whose database is in memory, and whose source takes positions as ids. */
function install(client: 'kafkajs' | 'platformatic', from?: 'end') {
  const [memory, identity] = [new SystemMemory(), new MemoryIdentity()];
  const declared = service(tracking, [
    source(tracking, 'scans', {
      topic,
      from,
      record: scan,
      id: (_, { position }) => position,
      handle: tracking.Scanned,
      key: 'parcelId',
    }),
  ]);
  const settings = { SCANS_KAFKA_BROKERS: brokers.join(), SCANS_KAFKA_GROUP: topic };
  const read = () => memory.of('tracking').store.events.map(({ event }) => scan.parse(event.data).parcelId);
  async function start() {
    const runtime = { clock, random, logger: pino({ level: 'silent' }), metrics: new Registry() };
    const ports = memory.portsOf(declared, runtime, { settings });
    const more = { openKafka: () => logs.open({ client }), continuity: memoryContinuity(ports.store!, identity) };
    const started = createService(declared, { ...ports, ...more }, runtime, settings);
    running.add(() => started.stop().then(() => ports.log?.close()));
    await started.start();
    const handler = createServiceHandler(started, runtime);
    const call = async (path: string, sent?: object) => {
      const headers = {
        'x-caller': 'operator:olga',
        'content-type': 'application/json',
        'idempotency-key': randomUUID(),
      };
      const { body } = await handler({
        method: sent ? 'POST' : 'GET',
        path,
        headers,
        body: Buffer.from(JSON.stringify(sent) ?? ''),
      });
      return JSON.parse(body.toString()) as { lag?: number; warnings?: string[]; records?: { id: string }[] };
    };
    const caughtUp = () => waitUntil('no lag', async () => (await call('/sources/scans')).lag === 0);
    await caughtUp();
    return { call, caughtUp, metrics: runtime.metrics, warnings: async () => (await call('/sources/scans')).warnings };
  }
  async function expectToRead(...ids: string[]) {
    await waitUntil(`the records ${ids.join()}`, () => ids.every((id) => read().includes(id)));
    expect(read().sort()).toEqual(ids);
  }
  return { start, read, expectToRead, identity };
}

describe.each(['kafkajs', 'platformatic'] as const)('with %s', (client) => {
  test('a topic that is created anew is read whole, whether longer or shorter, also where a record was dropped', async () => {
    const depot = install(client);
    await write(['a', 404]);
    const { call } = await depot.start();
    const { records = [] } = await call('/parked/tracking.source.scans');
    await call(`/parked/tracking.source.scans/${records[0]!.id}/drop`, { reason: 'it has no id' });
    await stopAll();
    await createAnew();
    await write(['b', 'c', 'd']);
    const { warnings } = await depot.start();
    await depot.expectToRead('a', 'b', 'c', 'd');
    expect(await warnings()).toContainEqual(expect.stringContaining('partition 0 was created anew'));
    await createAnew();
    await write(['e']);
    await depot.expectToRead('a', 'b', 'c', 'd', 'e');
    await stopAll();
    await owner.seek(topic, topic, 'beginning');
    await write(['f']);
    await depot.start();
    await depot.expectToRead('a', 'b', 'c', 'd', 'e', 'f');
  });

  test('a topic that is created anew with fewer partitions is read, although a commit was pending', async () => {
    const depot = install(client);
    await depot.start();
    await write(['a']);
    await depot.expectToRead('a');
    // Positions are committed at each full second, so the topic is deleted before the next commit.
    await clock.sleep(1_000 - (clock.now() % 1_000));
    await write(['b'], 1);
    await depot.expectToRead('a', 'b');
    await createAnew({ numPartitions: 1 });
    await write(['c', 'd']);
    await depot.expectToRead('a', 'b', 'c', 'd');
  });

  test('a topic that is created anew with as many records as before shows a lag until they are read', async () => {
    const depot = install(client);
    await write(['a']);
    const { caughtUp } = await depot.start();
    // A source pauses when its topic is absent, so it never sees the new topic empty.
    await createAnew({ absentMs: 2_500 });
    await write(['b']);
    await caughtUp();
    expect(depot.read()).toEqual(['a', 'b']);
  });
});

test('a source from the end misses nothing in an added partition, nor when its group is moved forward', async () => {
  const depot = install('kafkajs', 'end');
  await write(['early']);
  await depot.start();
  await stopAll();
  await owner.addPartitions!(topic, 3);
  await waitUntil('the added partition', async () => (await owner.ends(topic)).length === 3);
  await Promise.all([write(['a']), write(['b'], 2)]);
  await owner.seek(topic, topic, 'end');
  const { warnings } = await depot.start();
  await depot.expectToRead('a', 'b');
  expect(await warnings()).toBeUndefined();
});

test('a source names the unread records that were deleted, and takes no aborted transaction for one', async () => {
  const depot = install('kafkajs');
  const producer = kafka.producer({ transactionalId: topic, idempotent: true });
  await producer.connect();
  for (const end of ['commit', 'abort'] as const) {
    const transaction = await producer.transaction();
    await transaction.send({ topic, messages: toMessages([end]) });
    await transaction[end]();
  }
  await producer.disconnect();
  await depot.start();
  await stopAll();
  await write(['lost', 'lost', 'kept'], 1);
  await Promise.all([owner.truncate(topic, 0, 4), owner.truncate(topic, 1, 2), write(['later'])]);
  const { warnings, metrics } = await depot.start();
  await depot.expectToRead('commit', 'kept', 'later');
  expect(await warnings()).toEqual([expect.stringContaining('the offsets 0 to 1 of partition 1 were deleted')]);
  expect(await metrics.metrics()).toMatch(/^source_gap_timestamp_seconds\S+ [1-9]/m);
});

test('an installation and a copy of its database on another server each read all records, and say that they share a group', async () => {
  const [production, staging] = [install('kafkajs'), install('platformatic')];
  staging.identity.restart();
  const replicas = [await production.start(), await production.start(), await staging.start()];
  for (const { warnings } of replicas)
    expect(await poll('the warning', warnings)).toEqual([expect.stringContaining('SCANS_KAFKA_GROUP')]);
  await Promise.all([write(['a']), write(['b'], 1)]);
  for (const each of [production, staging]) await each.expectToRead('a', 'b');
});
