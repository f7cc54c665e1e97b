import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { Registry } from 'prom-client';
import { signalReaders } from '../../test/fixtures/signal-readers.ts';
import { SmallApiServer } from '../../test/fixtures/small-api-server.js';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { ApiServer } from '../kubernetes/api-server.ts';
import { Controller } from '../reconcile/controller.ts';

const labels = { app: 'web' };
const template = (image: string, more = {}) => ({
  metadata: { labels: { ...labels, ...more } },
  spec: { containers: [{ name: 'web', image }] },
});
/** The analysis is timed by `elapsed`, which runs ten times as fast here. */
const clock = { ...systemClock, elapsed: () => 10 * systemClock.elapsed() };
let server: SmallApiServer;
let api: ApiServer;
let controller: Controller;
let metrics: Record<string, string>;

const canaries = () => [...server.objects.values()].filter(({ metadata }) => metadata.name.includes('-canary-'));
const isPaused = () => server.objects.get('web').spec.paused === true;
const until = (what: string, condition: () => boolean) => waitUntil(what, condition, { everyMs: 5 });
const untilPhase = (phase: string) => until(phase, () => controller.releases[0]?.condition.reason === phase);

function putPod(name: string, owner: string, more = {}): void {
  const ownerReferences = [{ kind: 'ReplicaSet', name: owner }];
  const metadata = { uid: name, labels: { ...labels, 'pod-template-hash': '1' }, ownerReferences };
  server.put(name, {
    kind: 'Pod',
    metadata,
    spec: {},
    status: { conditions: [{ type: 'Ready', status: 'True' }], ...more },
  });
}

function putReplicaSet(hash: string, image: string, availableReplicas: number): void {
  const spec = { replicas: 1, template: template(image, { 'pod-template-hash': hash }) };
  server.put(`web-${hash}`, {
    kind: 'ReplicaSet',
    metadata: { ownerReferences: [{ uid: 'web' }] },
    spec,
    status: { availableReplicas },
  });
}

function deploy(image: string): void {
  const before = server.objects.get('web') ?? { kind: 'Deployment', metadata: { uid: 'web' } };
  server.put('web', {
    ...before,
    spec: { ...before.spec, selector: { matchLabels: labels }, template: template(image) },
  });
}

async function startOperator(): Promise<void> {
  const readers = signalReaders({ readMetrics: async ({ metadata }) => metrics[metadata.name] ?? '' });
  const logger = systemLogger({ level: 'silent' });
  controller = new Controller({ api, namespace: 'shop', everyMs: 10, readers, clock, random, logger });
  await controller.start();
  controller.lead('leads');
}

async function startCanary(status = {}): Promise<void> {
  putReplicaSet('2', 'new', 0);
  deploy('new');
  await until('a canary', () => canaries().length === 1);
  putPod('new', canaries()[0].metadata.name, status);
}

beforeEach(async () => {
  server = new SmallApiServer();
  api = new ApiServer({ url: await server.start(), clock: systemClock, metrics: new Registry() });
  metrics = { old: 'log_records_handled_total{outcome="done"} 25' };
  deploy('old');
  putReplicaSet('1', 'old', 1);
  putPod('old', 'web-1');
  const canary = { analysisSeconds: 4, minSamples: 10, port: 9090 };
  server.put('release', {
    kind: 'ResilientService',
    metadata: { uid: 'release' },
    spec: { deployment: 'web', canary },
  });
  await startOperator();
  await untilPhase('Stable');
});
afterEach(async () => {
  await controller.stop();
  await api.close();
  server.stop();
});

test('a new template runs as one pod until it has handled enough, and is then rolled out', async () => {
  await startCanary();
  expect([isPaused(), server.objects.has('web-2')]).toEqual([true, false]);
  expect(canaries()[0].spec).toMatchObject({
    replicas: 1,
    template: { metadata: { labels }, spec: { containers: [{ image: 'new', env: [{ name: 'TRADEWIND_CANARY' }] }] } },
  });
  await untilPhase('Inconclusive');
  metrics['new'] = 'http_requests_total{status="200"} 10';
  await untilPhase('Promoted');
  expect([isPaused(), canaries()]).toEqual([false, []]);
});

test('a new leader aborts a canary that failed while no operator ran, and a revert resumes the Deployment', async () => {
  await startCanary();
  await controller.stop();
  metrics['new'] = 'parked_total{code="handler-failed"} 1\nlog_records_handled_total{group="g"} 20';
  await startOperator();
  await untilPhase('Aborted');
  expect(controller.releases[0]?.condition.message).toContain('1 of 20 events were parked in it, and 0 of 25');
  expect([isPaused(), canaries()]).toEqual([true, []]);
  deploy('old');
  await untilPhase('Stable');
  expect([isPaused(), server.objects.get('web').metadata.annotations]).toEqual([false, {}]);
});

test('a resource that no longer asks for a canary needs no rights for it', async () => {
  server.requests = [];
  const status = { conditions: [{ type: 'Released' }] };
  server.put('release', { ...server.objects.get('release'), spec: { deployment: 'web' }, status });
  await until('no report', () => controller.releases.length === 0);
  expect(server.requests).not.toContain('GET replicasets');
});

test('a canary that crashes is aborted', async () => {
  const lastState = { terminated: { reason: 'OOMKilled', exitCode: 137 } };
  await startCanary({ containerStatuses: [{ name: 'web', restartCount: 1, lastState }] });
  await untilPhase('Aborted');
  expect(controller.releases[0]?.condition.message).toContain(
    'its container web was restarted (OOMKilled, exit code 137)',
  );
});

test('a Deployment at rest costs no requests, and missing rights are reported', async () => {
  const lists = () => server.requests.filter((each) => each === 'GET replicasets').length;
  const before = lists();
  await systemClock.sleep(1_200);
  expect(lists()).toBe(before);
  server.fault = ({ url }, response) =>
    url?.includes('/replicasets') === true && Boolean(response.writeHead(403).end('{}'));
  deploy('new');
  await untilPhase('RequestFailed');
  expect(controller.releases[0]?.condition.message).toContain('`canaries`');
});
