import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { hostname, tmpdir } from 'node:os';
import path from 'node:path';
import { json } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { compileCache } from '../test/harness/compile-cache.ts';
import { SmallApiServer } from '../test/fixtures/small-api-server.js';
import { startPod, stopPods } from '../test/fixtures/small-pod.ts';
import { waitUntil } from '../test/harness/wait-until.ts';
import type { ResilientService } from './resource/resilient-service.ts';

jest.setTimeout(90_000);

/** Writes the URL of each module that the process loads into a file. */
const LIST_MODULES = `data:text/javascript,
  import { appendFileSync } from 'node:fs';
  import { registerHooks } from 'node:module';
  registerHooks({ load(url, context, next) { appendFileSync(process.env.MODULES, url + ' '); return next(url, context); } });`;

let folder: string;
let server: SmallApiServer;
let operator: ChildProcess;
let output: string;
let deniedResource: string | undefined;
let refusal: number | undefined;
let statuses: NonNullable<ResilientService['status']>[];

beforeEach(async () => {
  folder = mkdtempSync(path.join(tmpdir(), 'operator-'));
  server = new SmallApiServer();
  server.fault = answerInItsPlace;
  [output, deniedResource, refusal, statuses] = ['', undefined, undefined, []];
  const kubeconfig = {
    'current-context': 'laptop',
    contexts: [{ name: 'laptop', context: { cluster: 'small', namespace: 'shop' } }],
    clusters: [{ name: 'small', cluster: { server: await server.start() } }],
  };
  writeFileSync(path.join(folder, 'kubeconfig'), JSON.stringify(kubeconfig));
});
afterEach(() => {
  operator.kill('SIGKILL');
  server.stop();
  stopPods();
  rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
});

function answerInItsPlace(request: IncomingMessage, response: ServerResponse): boolean {
  const { url = '' } = request;
  if (url.endsWith('/selfsubjectaccessreviews'))
    void json(request).then((review) => {
      const { resource } = (review as { spec: { resourceAttributes: { resource: string } } }).spec.resourceAttributes;
      response.end(JSON.stringify({ status: { allowed: resource !== deniedResource } }));
    });
  else if (url.includes('/status'))
    void json(request).then((body) => {
      statuses.push((body as Required<ResilientService>).status);
      response.end('{}');
    });
  else if (refusal === undefined) return false;
  else response.writeHead(refusal).end('{}');
  return true;
}

function start(env: Record<string, string> = {}): void {
  const files = { KUBECONFIG: path.join(folder, 'kubeconfig'), MODULES: path.join(folder, 'modules') };
  operator = spawn(process.execPath, ['--import', LIST_MODULES, path.join(import.meta.dirname, 'main.ts')], {
    env: { ...compileCache, ...files, HOME: folder, ADMIN_PORT: '0', ...env },
  });
  operator.stderr?.on('data', (chunk) => (output += String(chunk)));
}

const conditionOf = (wanted: string) =>
  statuses.flatMap(({ conditions = [] }) => conditions).findLast(({ type }) => type === wanted);

function putService(spec: object): void {
  server.put('web', { kind: 'Deployment', spec: { replicas: 1, selector: { matchLabels: {} } } });
  server.put('of-web', { kind: 'ResilientService', spec: { deployment: 'web', ...spec } });
}

const scaling = { minReplicas: 1, maxReplicas: 2, scaleDownAfterSeconds: 0 };

test('with a kubeconfig it says where it acts, leads, and neither asks nor changes a pod', async () => {
  let asked = 0;
  const pod = await startPod('web-1', () => (asked += 1));
  server.put('web-1', pod);
  const { port } = pod.spec.containers[0]!.livenessProbe.httpGet;
  putService({
    ...scaling,
    signals: [{ requestsInFlight: { perReplica: 1, port, metric: 'any' } }],
    health: { silentForMs: 100, deleteAfterSeconds: 0 },
    failover: { label: 'role', silentForMs: 100 },
  });
  start();
  await waitUntil('all conditions', () => ['Ready', 'Healthy', 'Active'].every(conditionOf));
  const identity = `${hostname()}-${operator.pid}`;
  expect(JSON.parse(output.split('\n')[0]!)).toMatchObject({ cluster: 'small', context: 'laptop', namespace: 'shop' });
  expect(server.lease).toMatchObject({ spec: { holderIdentity: identity } });
  expect(conditionOf('Healthy')).toMatchObject({ status: 'Unknown', reason: 'PodsOutOfReach' });
  expect(conditionOf('Active')).toMatchObject({ status: 'Unknown', reason: 'PodsOutOfReach' });
  expect(conditionOf('Ready')).toMatchObject({ reason: 'SignalUnreadable' });
  expect({ asked, changes: server.requests.filter((each) => each.endsWith('web-1')) }).toEqual({
    asked: 0,
    changes: [],
  });
});

test('a resource without signals is ready while its Deployment exists', async () => {
  putService({ health: { silentForMs: 100 } });
  start();
  await waitUntil('it is ready', () => conditionOf('Ready')?.status === 'True');
  server.remove('web');
  await waitUntil('it is not', () => conditionOf('Ready')?.status === 'False');
  expect(conditionOf('Ready')).toMatchObject({ reason: 'DeploymentMissing' });
});

test.each([
  ['missing rights', () => (deniedResource = 'pods'), /may not list pods, watch pods:/],
  ['a missing CRD', () => (refusal = 404), /has no CRD resilientservices.tradewind.dev: run `kubectl apply/],
  ['refused credentials', () => (refusal = 401), /refuses the credentials/],
  ['no credentials', () => (refusal = 403), /refuses the credentials/],
  ['a missing kubeconfig', () => rmSync(path.join(folder, 'kubeconfig')), /there is no kubeconfig at/],
])('%s: one line, and exit code 2', async (_, arrange, message) => {
  arrange();
  start({ LOG_LEVEL: 'error' });
  expect((await once(operator, 'close'))[0]).toBe(2);
  expect(output.trimEnd().split('\n')).toEqual([expect.stringMatching(message)]);
});

test('it loads nothing of the platform or the shop, and no library that knows a cloud metadata address', async () => {
  putService({ ...scaling, signals: [{ kafkaLag: { group: 'any', perReplica: 1 } }] });
  const notKafka = await startPod('not-kafka');
  start({ KAFKA_BROKERS: `127.0.0.1:${notKafka.spec.containers[0]!.livenessProbe.httpGet.port}` });
  const loaded = () => readFileSync(path.join(folder, 'modules'), { encoding: 'utf8', flag: 'a+' }).split(' ');
  await waitUntil(
    'a reading of Kafka',
    () => conditionOf('Ready') !== undefined && loaded().join().includes('kafkajs'),
  );
  const files = loaded()
    .filter((url) => url.startsWith('file:'))
    .map((url) => new URL(url));
  const root = path.dirname(import.meta.dirname);
  const foreign = /^(platform|services)\/|^packages\/events\/(catalogue\/|topology)/;
  expect(files.map(({ pathname }) => path.relative(root, pathname)).filter((file) => foreign.test(file))).toEqual([]);
  // The pattern matches only lines that are not comments.
  const metadata = /^(?!\s*(\/?\*|\/\/)).*(169\.254\.169\.254|metadata\.google\.internal|fd00:ec2::254)/m;
  expect(files.filter((file) => metadata.test(readFileSync(file, 'utf8'))).map(String)).toEqual([]);
});
