import { createServer, type Server } from 'node:http';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import { GoawayProxy } from '../../test/fixtures/goaway-proxy.ts';
import { OperatorProcess } from '../../test/harness/operator-process.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { e2eConfig } from '../harness/config.ts';
import { DeploymentSizes } from './harness/deployment-sizes.ts';
import { apiFaults, FaultyApiServer } from './harness/faulty-api-server.ts';
import { applyCrd } from './harness/helm.ts';

/**
 * The test runs two Kubernetes operators on this machine. They scale a Deployment of this name, whose pods are never
 * scheduled, by a scaling signal that the test sets.
 */
const NAME = 'faults';
const cluster: Cluster = { ...resolveCluster('kind', process.env), namespace: 'tradewind-faults' };
const { short } = e2eConfig(process.env);
const faultMs = short ? 6_000 : 60_000;

let wanted = 1;
let prometheus: Server;
let api: FaultyApiServer;
let sizes: DeploymentSizes;
const operators: OperatorProcess[] = [];

beforeAll(async () => {
  await kubectl(cluster, ['delete', 'namespace', cluster.namespace, '--ignore-not-found']);
  await kubectl(cluster, ['create', 'namespace', cluster.namespace]);
  await applyCrd(cluster);
  await kubectl(
    cluster,
    ['apply', '--filename', '-'],
    JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }),
  );
  prometheus = createServer((_, response) => {
    const result = [{ metric: {}, value: [Date.now() / 1_000, String(wanted)] }];
    response
      .setHeader('content-type', 'application/json')
      .end(JSON.stringify({ status: 'success', data: { resultType: 'vector', result } }));
  }).listen(0, '127.0.0.1');
  await once(prometheus, 'listening');
  api = await FaultyApiServer.start(cluster);
  sizes = new DeploymentSizes(cluster);
  start('first');
  start('second');
  await follows(2, 30_000);
});
afterAll(async () => {
  await Promise.all(operators.map((each) => each.stop()));
  await sizes.stop();
  api.stop();
  prometheus.close();
  await kubectl(cluster, ['delete', 'namespace', cluster.namespace, '--wait=false']);
});

const labels = { app: NAME };
const objects = [
  {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: NAME },
    spec: {
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: { nodeSelector: { nowhere: 'yes' }, containers: [{ name: 'any', image: 'tradewind/platform:dev' }] },
      },
    },
  },
  {
    apiVersion: 'tradewind.dev/v1alpha1',
    kind: 'ResilientService',
    metadata: { name: NAME },
    spec: {
      deployment: NAME,
      maxReplicas: 9,
      scaleDownAfterSeconds: 0,
      signals: [{ prometheus: { query: 'any', perReplica: 1 } }],
    },
  },
];

function start(name: string, env: Record<string, string> = {}): void {
  const { port } = prometheus.address() as AddressInfo;
  operators.push(
    new OperatorProcess(name, {
      KUBERNETES_URL: api.url,
      NAMESPACE: cluster.namespace,
      KAFKA_BROKERS: '127.0.0.1:9',
      PROMETHEUS_URL: `http://127.0.0.1:${port}`,
      ...env,
    }),
  );
}

/**
 * Sets the scaling signal so that it asks for this many replicas.
 * @returns milliseconds until the Deployment has that size
 */
async function follows(replicas: number, withinMs: number): Promise<number> {
  wanted = replicas;
  const since = Date.now();
  const at = await sizes.until(NAME, replicas, { since, withinMs });
  if (at === undefined) throw new Error(`not ${replicas} replicas within ${withinMs} ms`);
  return at - since;
}

const leader = () => operators.find((each) => each.leads);

test('a leader that is killed is followed by the other within three seconds', async () => {
  const took: number[] = [];
  for (let round = 0; round < (short ? 2 : 10); round += 1) {
    await waitUntil('one leads', () => leader() !== undefined, { withinMs: 10_000 });
    await waitUntil('the other stands by', () => operators.every((each) => each.hasStarted), { withinMs: 30_000 });
    const killed = leader();
    killed?.signal('SIGKILL');
    took.push(await follows(3 + (round % 2), 10_000));
    start(`round-${round}`);
  }
  process.stderr.write(`another led after ${took.join(', ')} ms\n`);
  expect(Math.max(...took)).toBeLessThan(short ? 6_000 : 3_000);
});

test('a leader that hung and wakes up changes nothing', async () => {
  await waitUntil('one leads', () => leader() !== undefined, { withinMs: 10_000 });
  const hung = leader();
  hung?.signal('SIGSTOP');
  await follows(6, 10_000);
  const before = sizes.of(NAME).length;
  await follows(2, 10_000);
  hung?.signal('SIGCONT');
  await sleep(3_000);
  expect(
    sizes
      .of(NAME)
      .slice(before)
      .map(({ replicas }) => replicas),
  ).toEqual([2]);
});

test.each(apiFaults)(
  'an API server that is %s is asked in moderation, and nothing is scaled wrongly',
  async (fault) => {
    await follows(5, 10_000);
    const before = sizes.of(NAME).length;
    api.refused = 0;
    api.fault = fault;
    api.cut();
    wanted = 7;
    await sleep(faultMs);
    api.fault = undefined;
    const perSecond = api.refused / (faultMs / 1_000);
    api.cut();
    const took = await follows(7, 30_000);
    process.stderr.write(`${fault}: ${perSecond.toFixed(1)} requests/s, right again after ${took} ms\n`);
    expect(perSecond).toBeLessThan(20);
    expect(
      sizes
        .of(NAME)
        .slice(before)
        .map(({ replicas }) => replicas),
    ).toEqual([7]);
  },
);

test('an API server that sends GOAWAY costs the leader neither its Lease nor a change', async () => {
  await Promise.all(operators.splice(0).map((each) => each.stop()));
  const proxy = new GoawayProxy();
  const env = { KUBERNETES_URL: await proxy.start(api.url), KUBERNETES_ACCOUNT: proxy.account };
  const readTerm = () =>
    kubectl(cluster, ['get', 'lease', 'tradewind-operator', '--output', 'jsonpath={.spec.leaseTransitions}']);
  try {
    start('sent-away', env);
    await waitUntil('it leads', () => leader() !== undefined);
    const term = await readTerm();
    proxy.goAwayEvery = 3;
    start('stands-by'); // This operator gets no GOAWAY, and takes over a Lease that is no longer renewed.
    await waitUntil('the other stands by', () => operators.every((each) => each.hasStarted));
    for (let round = 0, end = Date.now() + faultMs; Date.now() < end; round += 1) {
      await follows(3 + (round % 2), 10_000);
      await sleep(500);
    }
    process.stderr.write(`${proxy.sentAway} connections were sent away\n`);
    expect(proxy.sentAway).toBeGreaterThan(3);
    expect(await readTerm()).toBe(term);
  } finally {
    proxy.stop();
  }
});
