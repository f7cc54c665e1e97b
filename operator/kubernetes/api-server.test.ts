import { once } from 'node:events';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { networkInterfaces } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { readConfig } from '@tradewind/chassis/config.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { Registry } from 'prom-client';
import { GoawayProxy } from '../../test/fixtures/goaway-proxy.ts';
import { SmallApiServer } from '../../test/fixtures/small-api-server.js';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { config } from '../config.ts';
import { RESOURCE } from '../resource/resilient-service.ts';
import { ApiServer } from './api-server.ts';
import { findCluster } from './find-cluster.ts';

const namespace = 'shop';
let server: SmallApiServer;
let upstream: string;
let tls: GoawayProxy;
let url: string;
let api: ApiServer;
let metrics: Registry;
beforeEach(async () => {
  server = new SmallApiServer();
  upstream = await server.start();
  tls = new GoawayProxy();
  url = await tls.start(upstream);
  metrics = new Registry();
});
afterEach(async () => {
  jest.restoreAllMocks();
  await api.close();
  tls.stop();
  server.stop();
});

function open(env: NodeJS.ProcessEnv = { KUBERNETES_URL: url, KUBERNETES_ACCOUNT: tls.account }, root?: string): void {
  const { kubeConfig } = findCluster(readConfig(config, { NAMESPACE: namespace, ...env }), env, root);
  api = new ApiServer({ kubeConfig, clock, metrics });
}

function openKubeconfig(user: object, cluster: object = {}): void {
  const file = path.join(tls.account, 'kubeconfig');
  const kubeconfig = {
    'current-context': 'test',
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
    clusters: [{ name: 'test', cluster: { server: url, 'certificate-authority': 'ca.crt', ...cluster } }],
    users: [{ name: 'test', user }],
  };
  writeFileSync(file, JSON.stringify(kubeconfig));
  open({ KUBECONFIG: file });
}

const listPods = () => api.core.listNamespacedPod({ namespace });
const counted = () => metrics.getSingleMetricAsString('kubernetes_requests_total');
const answer = (status: number, body: string) => (_: IncomingMessage, response: ServerResponse) => {
  response.writeHead(status).end(body);
  return true;
};

test('requests that follow each other do not each open a connection', async () => {
  open();
  for (let request = 0; request < 10; request += 1) await listPods();
  expect(tls.connections).toBeLessThan(5);
  expect(await counted()).toContain('{method="GET",status="200"} 10');
});

test.each([
  [403, '{"kind":"Status","message":"pods is forbidden"}', 'pods is forbidden'],
  [502, '<html>\n</html>', 'the API server answered 502'],
])('a refusal with %i is an error of one line', async (status, body, message) => {
  open();
  server.fault = answer(status, body);
  await expect(listPods()).rejects.toMatchObject({ status, message });
  expect(await counted()).toContain(`{method="GET",status="${status}"} 1`);
});

test('a network error names its cause', async () => {
  tls.stop();
  open({ KUBERNETES_URL: url, KUBERNETES_ACCOUNT: 'none' });
  await expect(listPods()).rejects.toMatchObject({ message: expect.stringContaining('ECONNREFUSED') });
  expect(await counted()).toContain('{method="GET",status="none"} 1');
});

test('an answer that never ends is given up', async () => {
  open();
  server.fault = (_, response) => response.writeHead(200).write('{"items":') || true;
  await expect(listPods()).rejects.toThrow('the API server did not answer in time');
});

test("the leader's Lease does not queue behind other requests", async () => {
  open();
  server.fault = (request) => request.url?.includes('/pods') ?? false;
  let settled = 0;
  for (let request = 0; request < 40; request += 1) listPods().catch(() => (settled += 1));
  await waitUntil('a full queue', () => server.requests.length >= 16, { everyMs: 5 });
  await expect(api.election.readNamespacedLease({ namespace, name: 'any' })).rejects.toMatchObject({ status: 404 });
  expect({ settled, arrived: server.requests.length }).toEqual({ settled: 0, arrived: 17 });
});

test('a change of a pod does not queue behind statuses', async () => {
  open();
  server.put('web');
  server.fault = (request) => request.url?.includes('/status') ?? false;
  let settled = 0;
  const status = { ...RESOURCE, namespace, name: 'any', body: {} };
  for (let request = 0; request < 40; request += 1)
    api.custom.patchNamespacedCustomObjectStatus(status).catch(() => (settled += 1));
  await api.core.patchNamespacedPod({ namespace, name: 'web', body: {} });
  expect(settled).toBe(0);
});

test('a patch is a merge patch', async () => {
  open();
  server.put('web');
  let type: string | undefined;
  server.fault = (request) => !(type = request.headers['content-type']);
  await api.core.patchNamespacedPod({ namespace, name: 'web', body: { metadata: { labels: { app: null } } } });
  expect(type).toBe('application/merge-patch+json');
});

test('a token that was replaced in its file is sent after a minute', async () => {
  open();
  await listPods();
  writeFileSync(`${tls.account}/token`, 'second');
  jest.useFakeTimers({ now: Date.now() + 61_000, advanceTimers: true });
  await listPods().finally(() => jest.useRealTimers());
  expect(tls.authorizations).toEqual(['Bearer first', 'Bearer second']);
});

const loopbacks = Object.values(networkInterfaces()).flatMap((each = []) => each.filter(({ internal }) => internal));
test.each(loopbacks.map(({ address }) => address).filter((each) => ['127.0.0.1', '::1'].includes(each)))(
  'in a pod, it asks KUBERNETES_SERVICE_HOST=%s with the account of the pod',
  async (host) => {
    tls.stop();
    tls = new GoawayProxy();
    const { port } = new URL(await tls.start(upstream, host));
    const secrets = path.join(tls.account, 'var/run/secrets/kubernetes.io');
    mkdirSync(secrets, { recursive: true });
    symlinkSync(tls.account, path.join(secrets, 'serviceaccount'));
    const env = { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port };
    jest.replaceProperty(process, 'env', env);
    open(env, tls.account);
    await listPods();
    expect(tls.authorizations).toEqual(['Bearer first']);
  },
);

test('a credential plugin runs once for many requests, and again when its token is refused', async () => {
  const runs = path.join(tls.account, 'runs');
  const script = `printf x >> ${runs}; printf '{"status":{"token":"%s"}}' "$(cat ${runs})"`;
  openKubeconfig({ exec: { command: 'sh', args: ['-c', script] } });
  await Promise.all([listPods(), listPods(), listPods()]);
  expect(readFileSync(runs, 'utf8')).toBe('x');
  server.fault = answer(401, '{}');
  await expect(listPods()).rejects.toMatchObject({ status: 401 });
  server.fault = () => false;
  await listPods();
  expect(tls.authorizations.at(-1)).toBe('Bearer xx');
});

test('a credential plugin that fails is a fault of the settings', async () => {
  openKubeconfig({ exec: { command: 'sh', args: ['-c', 'echo session expired >&2; exit 1'] } });
  await expect(api.logIn()).rejects.toMatchObject({
    code: 'config-invalid',
    message: `there are no credentials for ${url}: session expired`,
  });
});

test('requests and watches go through the proxy of a kubeconfig', async () => {
  let tunnels = 0;
  const proxy = createServer().on('connect', (_, client) => {
    tunnels += 1;
    const target = connect(Number(new URL(url).port), '127.0.0.1', () => client.write('HTTP/1.1 200 OK\r\n\r\n'));
    client.on('error', () => target.destroy()).pipe(target);
    target.on('error', () => client.destroy()).pipe(client);
  });
  await once(proxy.listen(0, '127.0.0.1').unref(), 'listening');
  openKubeconfig({ token: 'any' }, { 'proxy-url': `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` });
  const ignore = () => undefined;
  await api.watch('/pods', {}, ignore, ignore);
  await listPods();
  proxy.close();
  expect({ tunnels, requests: server.requests }).toEqual({ tunnels: 2, requests: ['GET watch', 'GET pods'] });
});
