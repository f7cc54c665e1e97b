import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { Registry } from 'prom-client';
import { signalReaders } from '../../test/fixtures/signal-readers.ts';
import { SmallApiServer } from '../../test/fixtures/small-api-server.js';
import { hung, startPod, stopPods, well } from '../../test/fixtures/small-pod.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { ApiServer } from '../kubernetes/api-server.ts';
import type { ObjectMeta, Pod } from '../kubernetes/objects.ts';
import { isReady } from '../kubernetes/pods.ts';
import { isSuspended } from '../probes/readiness.ts';
import { Controller } from '../reconcile/controller.ts';

let server: SmallApiServer;
let api: ApiServer;
let controller: Controller;

const labels = { app: 'web', tier: 'front' };
const service = (health: object, more: object) => ({
  kind: 'ResilientService',
  metadata: { uid: 'service', generation: 1, creationTimestamp: '2026-01-01T00:00:00Z' },
  spec: { deployment: 'web', minReplicas: 1, scaleDownAfterSeconds: 60, health, ...more },
});
const found = (name: string) => (server.objects.get(name) as { metadata: ObjectMeta } | undefined)?.metadata;
const isOut = (name: string) => found(name)?.labels?.['tradewind.dev/taken-out'] !== undefined;
const podOf = (name: string) => server.objects.get(name) as Pod;
const until = (what: string, holds: () => boolean) => waitUntil(what, holds, { everyMs: 5 });
const untilSuspended = (name: string) => until(`${name} is suspended`, () => isSuspended(podOf(name)));
const count = (request: string) => server.requests.filter((each) => each === request).length;
/** Overwrites a pod's `Ready` condition, as the kubelet does every 10 s. */
const writeBack = (name: string, status = 'True') =>
  server.put(name, { ...podOf(name), status: { ...podOf(name).status, conditions: [{ type: 'Ready', status }] } });

beforeEach(async () => {
  server = new SmallApiServer();
  api = new ApiServer({ url: await server.start(), clock, metrics: new Registry() });
  server.put('web', {
    kind: 'Deployment',
    metadata: { uid: 'deployment' },
    spec: { replicas: 2, selector: { matchLabels: labels } },
  });
  server.put('web-service', { kind: 'Service', spec: { selector: labels } });
  controller = new Controller({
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

/** Starts the controller with two pods that answer their probes. */
async function startTwo(health: object, more = {}) {
  const pods = [await startPod('first'), await startPod('second')];
  for (const pod of pods)
    server.put(pod.metadata.name, {
      ...pod,
      metadata: { ...pod.metadata, labels: { ...labels, ...pod.metadata.labels } },
    });
  server.put(
    'health-of-web',
    service({ silentForMs: 200, replaceAfterSeconds: 1, deleteAfterSeconds: 600, ...health }, more),
  );
  await controller.start();
  controller.lead('leads');
  await waitUntil('the status', () => server.requests.includes('PATCH status'), { everyMs: 5 });
  return pods;
}

async function hangOne(health: object) {
  const pods = await startTwo(health);
  pods[0]!.answer = hung;
  return pods;
}

test('a pod that hangs is suspended, and later taken out, with what it lost written down', async () => {
  await hangOne({});
  await untilSuspended('first');
  await waitUntil('one taken out', () => isOut('first'), { everyMs: 5 });
  expect(found('first')).toMatchObject({
    labels: { tier: 'front', 'tradewind.dev/taken-out': 'true' },
    annotations: { 'tradewind.dev/taken-out': expect.stringContaining('"removed":{"app":"web"}') },
    ownerReferences: [{ kind: 'Deployment', uid: 'deployment', controller: true }],
  });
  expect(found('first')?.labels).not.toHaveProperty('app');
  await waitUntil('an Event', () => count('POST events') >= 2, { everyMs: 5 });
});

test('where each label matters to a NetworkPolicy, it is deleted instead', async () => {
  server.put('policy', { kind: 'NetworkPolicy', spec: { podSelector: { matchLabels: labels } } });
  await hangOne({});
  await waitUntil('one deleted', () => !found('first'), { everyMs: 5 });
  expect(found('second')).toBeDefined();
});

test('a pod that was taken out is deleted when its time is over, by whoever leads then', async () => {
  await hangOne({ deleteAfterSeconds: 1 });
  await waitUntil('one taken out', () => isOut('first'), { everyMs: 5 });
  controller.lead('follows');
  server.remove('health-of-web');
  await clock.sleep(1_000);
  expect(found('first')).toBeDefined();
  controller.lead('leads');
  await waitUntil('it is deleted', () => !found('first'), { everyMs: 5 });
  expect(found('second')).toBeDefined();
});

const NEVER = { replaceAfterSeconds: 3_600 };

test('a pod that was slow for a moment returns to the traffic, and costs no new pod', async () => {
  const [first] = await hangOne({ replaceAfterSeconds: undefined });
  await untilSuspended('first');
  first!.answer = well;
  await until('it is back', () => isReady(podOf('first')));
  expect(podOf('first').status?.conditions?.[0]).not.toHaveProperty('reason');
  expect(isOut('first')).toBe(false);
});

test('a pod that keeps answering late is not replaced', async () => {
  const [first] = await hangOne({});
  let lateAnswers = 0;
  first!.answer = (_, response) => clock.after(300, () => response.end(() => (lateAnswers += 1)));
  await untilSuspended('first');
  await until('answers for twice as long as a hung pod stays', () => lateAnswers > 12);
  expect(isOut('first')).toBe(false);
});

test('when the kubelet makes a silent pod ready, it is suspended again: a few times, and with one Event', async () => {
  await hangOne(NEVER);
  for (let times = 0; times < 3; times += 1) {
    await untilSuspended('first');
    writeBack('first');
  }
  await clock.sleep(300);
  expect(isReady(podOf('first'))).toBe(true);
  expect(count('POST events')).toBe(1);
});

test('a pod that the kubelet found unready meanwhile is not made ready', async () => {
  const [first] = await hangOne(NEVER);
  await untilSuspended('first');
  let isOvertaken = false;
  server.fault = ({ url }) => {
    if (!url?.includes('/pods/first/status')) return false;
    writeBack('first', 'False');
    isOvertaken = true;
    return false;
  };
  first!.answer = well;
  await until('the write', () => isOvertaken);
  await clock.sleep(200);
  expect(isReady(podOf('first'))).toBe(false);
});

test('the next leader puts back, or replaces, what the last one suspended', async () => {
  const [first] = await hangOne({ replaceAfterSeconds: 2 });
  const changeLeader = () =>
    ['follows' as const, 'leads' as const].forEach((leaderState) => controller.lead(leaderState));
  await untilSuspended('first');
  first!.answer = well;
  changeLeader();
  await until('it is back', () => isReady(podOf('first')));
  first!.answer = hung;
  await untilSuspended('first');
  changeLeader();
  await until('it is taken out', () => isOut('first'));
});

test('with a Role that may not write the status of pods, a silent pod is taken out at once, and the condition says why', async () => {
  let status = '';
  server.fault = (request, response) => {
    if (!request.url?.includes('/status')) return false;
    const isPod = request.url.includes('/pods/');
    request.on('data', (chunk) => (status += String(chunk)));
    request.on('end', () => response.writeHead(isPod ? 403 : 200).end('{}'));
    return true;
  };
  await hangOne(NEVER);
  await until('it is taken out', () => isOut('first'));
  await until('the condition', () => status.includes('lacks the right to patch pods/status'));
});

test('the active pod is not suspended while it has the role, since its Service has no other', async () => {
  const failover = { label: 'role', silentForMs: 60_000 };
  const pods = await startTwo({}, { failover });
  const findActive = () => pods.find(({ metadata }) => found(metadata.name)?.labels?.role === 'active');
  await until('one is active', () => findActive() !== undefined);
  const active = findActive()!;
  const { name } = active.metadata;
  await until('it serves', () => isReady(podOf(name)));
  active.answer = hung;
  await until('it is taken out', () => isOut(name));
  expect(isSuspended(podOf(name))).toBe(false);
});
