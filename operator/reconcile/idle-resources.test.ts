import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { systemRandom } from '@tradewind/chassis/system/random.ts';
import { Registry } from 'prom-client';
import { signalReaders } from '../../test/fixtures/signal-readers.ts';
import { SmallApiServer } from '../../test/fixtures/small-api-server.js';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { ApiServer } from '../kubernetes/api-server.ts';
import { KafkaLagReader } from '../signals/kafka-lag.ts';
import { Controller } from './controller.ts';

const RESOURCES = 50;

let server: SmallApiServer;
let api: ApiServer;
let controller: Controller;
/** How far the controller's clock was put forward. Its timers are not affected. */
let aheadMs: number;
/** Kafka as the operator sees it: each group has read nothing of a topic of its name, which has so many records. */
let records: Map<string, number>;
/** The groups whose lag was read in full, and the number of surveys of all idle groups. */
let asked: { lag: string[]; surveys: number };
/** How many groups the last survey covered. */
let idleGroups: number;

const clock = {
  ...systemClock,
  elapsed: () => systemClock.elapsed() + aheadMs,
  // The rare reconciles of settled resources never come, so that only a change can explain a reading.
  sleep: (ms: number, signal?: AbortSignal) => systemClock.sleep(ms > 1_000 ? 3_600_000 : ms, signal),
};
const kafka = {
  async lag(group: string) {
    asked.lag.push(group);
    return [{ topic: group, partition: 0, committed: 0, next: records.get(group) ?? 0 }];
  },
  ends: async () => [],
  close: async () => undefined,
  inspector: {
    membership: async () => ({ state: 'unsettled' as const }),
    readableRanges: async () => new Map(),
    countRecords: async (_: unknown, from: number, to: number) => ({ to, records: to - from }),
    async survey({ groups, topics }: Record<'groups' | 'topics', ReadonlySet<string>>) {
      asked.surveys += 1;
      idleGroups = groups.size;
      return {
        committed: new Map([...groups].map((group) => [group, new Map([[group, [0]]])])),
        ends: new Map([...topics].map((topic) => [topic, [records.get(topic) ?? 0]])),
      };
    },
  },
};

const putDeployment = (name: string, replicas: number) =>
  server.put(name, { kind: 'Deployment', metadata: { generation: replicas }, spec: { replicas, selector: {} } });
const putResource = (name: string, more: object = {}) =>
  server.put(`size-of-${name}`, {
    kind: 'ResilientService',
    metadata: { uid: name, generation: 1 },
    spec: {
      deployment: name,
      minReplicas: 1,
      maxReplicas: 4,
      scaleDownAfterSeconds: 600,
      signals: [{ kafkaLag: { group: name, perReplica: 1 } }],
      ...more,
    },
  });
const findingOf = (name: string) => controller.decisions?.get(`size-of-${name}`)?.finding;

/** Returns the groups whose lag is read during the next surveys, which last for two intervals of the loops. */
async function groupsReadMeanwhile(): Promise<string[]> {
  asked = { lag: [], surveys: 0 };
  await waitUntil('further surveys', () => asked.surveys > 5, { everyMs: 5 });
  return [...new Set(asked.lag)];
}

const writes = () => server.requests.filter((each) => each.startsWith('PATCH')).length;

/** A loop that waits for a write reads nothing either, so it is not enough that no group is read. */
async function untilAllAreIdle(): Promise<void> {
  await waitUntil('each status is written', () => writes() >= RESOURCES);
  await waitUntil('no group is polled', async () => {
    aheadMs += 6_000;
    return (await groupsReadMeanwhile()).length === 0 && idleGroups === RESOURCES;
  });
}

beforeEach(async () => {
  [aheadMs, records, asked] = [0, new Map(), { lag: [], surveys: 0 }];
  idleGroups = 0;
  server = new SmallApiServer();
  api = new ApiServer({ url: await server.start(), clock: systemClock, metrics: new Registry() });
  for (let at = 0; at < RESOURCES; at += 1) {
    putDeployment(`web-${at}`, 1);
    putResource(`web-${at}`);
  }
  const reader = new KafkaLagReader(async () => kafka, clock);
  const readers = signalReaders({
    readLag: (group) => reader.read(group),
    watchLag: (group) => reader.watch(group),
    query: async () => 0,
  });
  const logger = systemLogger({ level: 'silent' });
  const random = { ...systemRandom, next: () => 0.5 };
  controller = new Controller({ api, namespace: 'shop', everyMs: 100, readers, clock, random, logger });
  await controller.start();
  controller.lead('leads');
  await waitUntil('all are decided', () => controller.decisions?.size === RESOURCES);
  await untilAllAreIdle();
});
afterEach(async () => {
  await controller.stop();
  await api.close();
  server.stop();
});

test('idle resources cost no reading and no write, and a record has only its own group read', async () => {
  const before = writes();
  expect([await groupsReadMeanwhile(), writes()]).toEqual([[], before]);
  records.set('web-7', 1);
  await waitUntil('the record is seen', () => asked.lag.length > 0);
  expect(await groupsReadMeanwhile()).toEqual(['web-7']);
  expect(findingOf('web-7')).toMatchObject({ readings: [{ value: 1 }] });
});

test('a resource is polled while it waits to scale down, or has a signal that cannot be watched', async () => {
  putDeployment('large', 3);
  putResource('large');
  putDeployment('mixed', 1);
  const signals = [{ kafkaLag: { group: 'mixed', perReplica: 1 } }, { prometheus: { query: 'up', perReplica: 1 } }];
  putResource('mixed', { signals });
  await waitUntil('both are decided', () => controller.decisions?.size === RESOURCES + 2);
  for (let round = 0; round < 3; round += 1) {
    aheadMs += 6_000;
    asked.lag = [];
    await waitUntil('both are read again', () => new Set(asked.lag).size === 2);
  }
  expect([...new Set(asked.lag)].sort()).toEqual(['large', 'mixed']);
});

test('an idle Deployment that somebody enlarges is set back at once, since its demand has been known', async () => {
  aheadMs += 60_000;
  putDeployment('web-7', 3);
  await waitUntil('the size is set', () => server.requests.includes('PATCH scale'));
  expect(server.requests.filter((each) => each === 'PATCH scale')).toHaveLength(1);
});

test('an idle resource learns of another autoscaler, and of an older resource for its Deployment', async () => {
  const scaleTargetRef = { kind: 'Deployment', name: 'web-7' };
  server.put('other', { kind: 'HorizontalPodAutoscaler', spec: { maxReplicas: 2, scaleTargetRef } });
  putResource('web-1', { deployment: 'web-8' });
  await waitUntil('both are left alone', () => ['web-7', 'web-8'].every((each) => findingOf(each)?.state !== 'scaled'));
  expect([findingOf('web-7'), findingOf('web-8')]).toMatchObject([
    { obstacle: { reason: 'OtherAutoscaler' } },
    { obstacle: { reason: 'DeploymentTaken' } },
  ]);
});
