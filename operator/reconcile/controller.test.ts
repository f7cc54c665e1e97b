import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { serveAdmin } from '@tradewind/chassis/http/express/admin.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { Registry } from 'prom-client';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { describeDecision } from '../explain/decision.ts';
import { ApiServer } from '../kubernetes/api-server.ts';
import { signalReaders } from '../../test/fixtures/signal-readers.ts';
import { SmallApiServer } from '../../test/fixtures/small-api-server.js';
import type { GroupReading } from '../signals/kafka-lag.ts';
import { askForDatabase } from '../signals/pod-database.ts';
import { Controller } from './controller.ts';

let server: SmallApiServer;
let api: ApiServer;
let controller: Controller;
/** Resolvers of the lag requests to Kafka that are still pending. */
let asked: ((found: GroupReading) => void)[];
/** How far the controller's clock was put forward. */
let aheadMs: number;
let podPort: number;
/** The watch events that the controller has received, each as its object's name and resource version. */
let received: Set<string>;

const busy: GroupReading = {
  state: 'read',
  lag: [0, 1].map((partition) => ({ topic: 'any', partition, committed: 0, next: 900 })),
};
const deployment = { kind: 'Deployment', spec: { replicas: 1, selector: {} } };
const service = (maxReplicas: number, generation = 1) => ({
  kind: 'ResilientService',
  metadata: { uid: '1', generation, creationTimestamp: '2026-01-01T00:00:00Z' },
  spec: {
    deployment: 'web',
    minReplicas: 1,
    maxReplicas,
    scaleDownAfterSeconds: 60,
    signals: [{ kafkaLag: { group: 'any', perReplica: 1 } }],
  },
});
const timesScaled = () => server.requests.filter((each) => each === 'PATCH scale').length;
const versionOf = ({ metadata }: { metadata: { name: string; resourceVersion: string } }) =>
  `${metadata.name}@${metadata.resourceVersion}`;

/** Waits until the controller has received the latest change of an object. */
function untilReceived(object: Parameters<typeof versionOf>[0]): Promise<void> {
  return waitUntil('the controller knows of the change', () => received.has(versionOf(object)), { everyMs: 5 });
}

beforeEach(async () => {
  server = new SmallApiServer();
  api = new ApiServer({ url: await server.start(), clock, metrics: new Registry() });
  received = new Set();
  const watch = api.watch.bind(api);
  api.watch = (path, query, onEvent, done) =>
    watch(
      path,
      query,
      (type, object) => {
        received.add(versionOf(object));
        onEvent(type, object);
      },
      done,
    );
  asked = [];
  aheadMs = 0;
  server.put('web', deployment);
  server.put('size-of-web', service(4));
  controller = new Controller({
    api,
    namespace: 'shop',
    everyMs: 10,
    readers: signalReaders({
      readLag: () => new Promise((answer) => asked.push(answer)),
      askForDatabase: (pod) => askForDatabase(pod, podPort),
    }),
    clock: { ...clock, elapsed: () => clock.elapsed() + aheadMs },
    random,
    logger: systemLogger({ level: 'silent' }),
  });
  await controller.start();
  controller.lead('leads');
  await waitUntil('a question to Kafka', () => asked.length === 1, { everyMs: 5 });
});
afterEach(async () => {
  await controller.stop();
  await api.close();
  server.stop();
});

test('the size is set once Kafka has answered', async () => {
  asked[0]!(busy);
  await waitUntil('another size', () => timesScaled() === 1, { everyMs: 5 });
});

test('a service whose database is away gets no further pod until it has had time to catch up', async () => {
  let reasons = ['store-unavailable'];
  const health = { unreadyReasons: () => Promise.resolve(reasons) };
  const admin = await serveAdmin(health, new Registry(), { host: '127.0.0.1', port: 0, clock });
  podPort = admin.port;
  const reconcile = async () => {
    asked.pop()!(busy);
    await waitUntil('the next reconcile', () => asked.length === 1, { everyMs: 5 });
    return timesScaled();
  };
  try {
    const labels = { 'app.kubernetes.io/part-of': 'tradewind' };
    const ownerReferences = [{ kind: 'ReplicaSet', name: 'web-1', controller: true }];
    const metadata = { labels: { ...labels, 'pod-template-hash': '1' }, ownerReferences };
    server.put('web-1-a', { kind: 'Pod', metadata, spec: { containers: [] }, status: { podIP: '127.0.0.1' } });
    server.put('web', {
      ...deployment,
      metadata: { labels, generation: 2 },
      spec: { replicas: 1, selector: { matchLabels: labels } },
    });
    for (const name of ['web', 'web-1-a']) await untilReceived(server.objects.get(name));
    expect([await reconcile(), await reconcile()]).toEqual([0, 0]);
    reasons = [];
    expect(await reconcile()).toBe(0);
    aheadMs = 31_000;
    expect(await reconcile()).toBe(1);
  } finally {
    await admin.stop();
  }
});

test('a leader is not live while a reconcile does not end', async () => {
  const health = { unreadyReasons: () => Promise.resolve([]), stuckReasons: () => controller.stuckReasons() };
  const admin = await serveAdmin(health, new Registry(), { host: '127.0.0.1', port: 0, clock });
  const probe = async () => {
    const answer = await fetch(`http://127.0.0.1:${admin.port}/health/live`);
    return [answer.status, await answer.json()];
  };
  try {
    aheadMs = 60_000;
    expect(await probe()).toEqual([200, { status: 'live' }]);
    aheadMs = 121_000;
    expect(await probe()).toEqual([503, { status: 'stuck', reasons: ['the reconcile of size-of-web does not end'] }]);
    asked[0]!(busy);
    await waitUntil('the next reconcile', () => asked.length === 2, { everyMs: 5 });
    expect(await probe()).toEqual([200, { status: 'live' }]);
  } finally {
    await admin.stop();
  }
});

test('whoever led when Kafka was asked, and leads no longer, sets no size', async () => {
  controller.lead('follows');
  asked[0]!(busy);
  await clock.sleep(100);
  expect(timesScaled()).toBe(0);
});

test('a resource that was deleted or changed while Kafka was asked is not followed as it was', async () => {
  server.put('size-of-web', service(1, 2));
  await untilReceived(server.objects.get('size-of-web'));
  asked[0]!(busy);
  await waitUntil('the next reconcile', () => asked.length === 2, { everyMs: 5 });
  expect(timesScaled()).toBe(0);
  const removed = server.objects.get('size-of-web');
  server.remove('size-of-web');
  await untilReceived(removed);
  asked[1]!(busy);
  await clock.sleep(100);
  expect(timesScaled()).toBe(0);
});

test('whoever is unsure whether it leads changes nothing, and goes on as before when it does', async () => {
  asked[0]!(busy);
  await waitUntil('a decision', () => controller.decisions?.size === 1, { everyMs: 5 });
  await waitUntil('the next question', () => asked.length === 2, { everyMs: 5 });
  server.put('web', deployment);
  controller.lead('unsure');
  asked[1]!(busy);
  await clock.sleep(100);
  expect(timesScaled()).toBe(1);
  expect(controller.decisions).toBeUndefined();
  controller.lead('leads');
  expect(controller.decisions?.size).toBe(1);
  await waitUntil('the next question', () => asked.length === 3, { everyMs: 5 });
  asked[2]!(busy);
  await waitUntil('the size is set again', () => timesScaled() === 2, { everyMs: 5 });
});

test('a late renewal of the Lease costs nothing that damping has learnt', async () => {
  const { spec, ...rest } = service(4, 2);
  const damping = { maxScaleDownAfterSeconds: 1_800, judgeAfterSeconds: 60, rememberSeconds: 600 };
  server.put('size-of-web', { ...rest, spec: { ...spec, damping } });
  const answerUntil = (what: string, found: GroupReading, isDone: () => boolean) =>
    waitUntil(what, () => (asked.at(-1)!(found), isDone()), { everyMs: 5 });
  const explained = () => {
    const decision = controller.decisions?.get('size-of-web');
    return decision ? describeDecision(decision, clock.now()) : '';
  };
  await untilReceived(server.objects.get('size-of-web'));
  await answerUntil('a scale-up', busy, () => timesScaled() === 1);
  const calm: GroupReading = { state: 'read', lag: [{ topic: 'any', partition: 0, committed: 900, next: 900 }] };
  await answerUntil('the calm', calm, () => explained().includes('fewer replicas would be enough'));
  aheadMs = 8_000;
  server.put('web', { ...deployment, spec: { ...deployment.spec, replicas: 2 }, status: { readyReplicas: 2 } });
  await answerUntil('a backoff', calm, () => explained().includes('was not needed any more'));
  controller.lead('unsure');
  aheadMs = 30_000;
  controller.lead('leads');
  server.put('web', deployment);
  await untilReceived(server.objects.get('web'));
  await answerUntil('a peak', busy, () => explained().includes('damping holds the scale-up back'));
  expect(timesScaled()).toBe(1);
});

test('a Deployment that somebody set to nothing stays so', async () => {
  server.put('web', { ...deployment, metadata: { generation: 2 }, spec: { ...deployment.spec, replicas: 0 } });
  await untilReceived(server.objects.get('web'));
  asked[0]!(busy);
  await waitUntil('the decision', () => controller.decisions?.get('size-of-web')?.finding.state === 'left-alone', {
    everyMs: 5,
  });
  expect(timesScaled()).toBe(0);
});

test('whoever begins to lead knows the pace that the last one wrote down', async () => {
  const { spec, metadata, ...rest } = service(4, 2);
  server.put('size-of-web', {
    ...rest,
    metadata,
    spec: { ...spec, signals: [{ kafkaLag: { group: 'any', targetDelay: '5s' } }] },
    status: { observedGeneration: 2, signals: [{ name: 'kafkaLag any', handledPerSecond: 300 }] },
  });
  await untilReceived(server.objects.get('size-of-web'));
  asked[0]!(busy);
  await waitUntil('a reading of the new signals', () => asked.length === 2, { everyMs: 5 });
  asked[1]!(busy);
  await waitUntil('another size', () => timesScaled() === 1, { everyMs: 5 });
});

test('whoever begins to lead knows the topics that the last one wrote down, though the resource has changed since', async () => {
  const { spec, ...rest } = service(4, 3);
  server.put('size-of-web', {
    ...rest,
    spec: { ...spec, signals: [{ kafkaLag: { group: 'any', perReplica: 2 } }] },
    status: { observedGeneration: 2, signals: [{ name: 'kafkaLag any', topics: ['present'] }] },
  });
  await waitUntil(
    'the topics are known',
    () => {
      asked.at(-1)!(busy);
      const { finding } = controller.decisions?.get('size-of-web') ?? {};
      return finding?.state === 'scaled' && finding.readings[0]?.memory?.topics?.join() === 'present';
    },
    { everyMs: 5 },
  );
});
