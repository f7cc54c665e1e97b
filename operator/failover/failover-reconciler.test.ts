import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { Registry } from 'prom-client';
import { signalReaders } from '../../test/fixtures/signal-readers.ts';
import { SmallApiServer } from '../../test/fixtures/small-api-server.js';
import { hung, startPod, stopPods } from '../../test/fixtures/small-pod.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { ApiServer } from '../kubernetes/api-server.ts';
import type { ObjectMeta } from '../kubernetes/objects.ts';
import { Controller } from '../reconcile/controller.ts';

const LABEL = 'tradewind.dev/role';
const labels = { app: 'web' };
const template = (more = {}) => ({ metadata: { labels: { ...labels, ...more } } });
let server: SmallApiServer;
let api: ApiServer;
let metrics: Registry;
let controller: Controller;
let pods: Awaited<ReturnType<typeof startPod>>[];

const putDeployment = (spec: object) =>
  server.put('web', {
    kind: 'Deployment',
    metadata: { uid: 'deployment' },
    spec: { selector: { matchLabels: labels }, ...spec },
  });
const putService = (annotations = {}, deployment = 'web') =>
  server.put('pair', {
    kind: 'ResilientService',
    metadata: { uid: 'pair', namespace: 'shop', creationTimestamp: '2026-01-01T00:00:00Z', annotations },
    spec: { deployment, failover: { label: LABEL, silentForMs: 200 } },
  });
const metadataOf = (name: string) => (server.objects.get(name) as { metadata: ObjectMeta } | undefined)?.metadata;
const active = () => ['first', 'second', 'third'].filter((name) => metadataOf(name)?.labels?.[LABEL] === 'active');
const untilActive = (name: string) => waitUntil(`${name} is active`, () => active().join() === name, { everyMs: 5 });

beforeEach(async () => {
  server = new SmallApiServer();
  api = new ApiServer({ url: await server.start(), clock, metrics: new Registry() });
  pods = [await startPod('first'), await startPod('second')];
  for (const [index, pod] of pods.entries())
    server.put(pod.metadata.name, {
      ...pod,
      metadata: {
        ...pod.metadata,
        labels: { ...labels, ...pod.metadata.labels },
        creationTimestamp: `2026-01-0${index + 1}T00:00:00Z`,
      },
    });
  metrics = new Registry();
  controller = new Controller({
    metrics,
    api,
    namespace: 'shop',
    everyMs: 10,
    readers: signalReaders({}),
    clock,
    random,
    logger: systemLogger({ level: 'silent' }),
  });
});
afterEach(async () => {
  await controller.stop();
  await api.close();
  server.stop();
  stopPods();
});

async function start(): Promise<void> {
  putService();
  await controller.start();
  controller.lead('leads');
}

test('one pod is active; when it hangs, the other one is', async () => {
  putDeployment({ template: template() });
  await start();
  await untilActive('first');
  expect(server.lease).toMatchObject({
    metadata: { ownerReferences: [{ kind: 'ResilientService', name: 'pair', uid: 'pair' }] },
  });
  pods[0]!.answer = hung;
  await untilActive('second');
  expect(server.lease.spec).toMatchObject({ holderIdentity: 'second', leaseTransitions: 2 });
});

test('the metrics show the roles, the takeovers and the reconciles', async () => {
  putDeployment({ template: template() });
  await start();
  await untilActive('first');
  pods[0]!.answer = hung;
  const roles = () => controller.roles.map(({ pod, isActive }) => `${pod} ${isActive}`).join();
  await waitUntil('the roles have changed', () => roles() === 'first false,second true', { everyMs: 5 });
  const takeovers = 'operator_events_total{deployment="web",reason="Activated"} 2';
  await waitUntil('both takeovers are counted', async () => (await metrics.metrics()).includes(takeovers));
  expect(await metrics.metrics()).toMatch(
    /^operator_reconciles_total\{reconciler="failover",result="success"\} [1-9]/m,
  );
});

test('a request of a user is taken off the resource, and followed once', async () => {
  putDeployment({ template: template() });
  await start();
  await untilActive('first');
  putService({ 'tradewind.dev/switch-over': 'next' });
  await untilActive('second');
  expect(metadataOf('pair')?.annotations).toEqual({});
  await clock.sleep(100);
  expect(active()).toEqual(['second']);
});

test('when the resource gets another Deployment, the pod of the former one loses the role', async () => {
  putDeployment({ template: template() });
  await start();
  await untilActive('first');
  const { metadata, ...pod } = await startPod('third');
  const ownerReferences = [{ kind: 'ReplicaSet', name: 'green-1' }];
  server.put('third', {
    ...pod,
    metadata: { ...metadata, ownerReferences, labels: { ...labels, ...metadata.labels } },
  });
  server.put('green', { kind: 'Deployment', metadata: { uid: 'green' }, spec: { selector: { matchLabels: labels } } });
  putService({}, 'green');
  await untilActive('third');
});

test('where all new pods would have the label, nobody is given it', async () => {
  putDeployment({ template: template({ [LABEL]: 'active' }) });
  await start();
  await waitUntil('the status', () => server.requests.includes('PATCH status'), { everyMs: 5 });
  expect(active()).toEqual([]);
  expect(server.lease).toBeUndefined();
});
