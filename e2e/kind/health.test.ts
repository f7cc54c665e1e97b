import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { kubectl, kubectlJson } from '@tradewind/kubernetes/kubectl.ts';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import { percentile } from '@tradewind/run/os/percentile.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { e2eConfig } from '../harness/config.ts';
import { assertsGoals } from './harness/inject-under-load.ts';
import { nodes, workersOf } from './harness/nodes.ts';
import { PodProcess, type Pod } from './harness/pods.ts';
import { startWatchedWeb } from './harness/watched-web.ts';
import { clientNode, Endpoints, readCounts, WEB, webPods } from './harness/web.ts';

const OPERATOR = 'deployment/tradewind-operator';
const OPERATOR_PODS = 'app.kubernetes.io/component=operator';
const REPLICAS = 4;
const HUNG_OUT_WITHIN_MS = 1_000;
const NODE_OUT_WITHIN_MS = 3_000;

const { short } = e2eConfig(process.env);
const platform = resolveCluster('kind', process.env);
/** A separate namespace, with its own operator. */
const cluster = { ...platform, namespace: `${platform.namespace}-health-${Date.now().toString(36)}` };
let endpoints: Endpoints;

beforeAll(async () => {
  await startWatchedWeb(cluster, { platform, replicas: REPLICAS, health: { deleteAfterSeconds: 15 } });
  endpoints = new Endpoints(cluster);
  await whole();
});
afterAll(async () => {
  await endpoints?.close();
  await kubectl(platform, ['delete', 'namespace', cluster.namespace, '--wait=false']);
});

const whole = () => endpoints.when('all pods are ready', (pods) => pods.length === REPLICAS);
const left = (gone: Pod[]) =>
  endpoints.when('they have left', (pods) => !gone.some(({ metadata: { name } }) => pods.includes(name)));
/**
 * Waits until these pods have been replaced. Only new pod names prove that, since a suspended pod reappears in the
 * Service for a moment whenever the kubelet writes its status.
 */
const replaced = (gone: Pod[]) =>
  endpoints.when('others have come', (pods) => {
    const others = pods.filter((name) => !gone.some(({ metadata }) => metadata.name === name));
    return others.length === REPLICAS;
  });
const uids = async () => (await webPods(cluster)).map(({ metadata }) => metadata.uid).sort();
const containerOf = ({ status }: Pod) => status.containerStatuses?.[0]?.containerID;
const hang = async (pod: Pod) => (await PodProcess.of(pod)).signal('STOP');
const failed = async () => (await readCounts(cluster)).failed;

/** Prints times in ms, and asserts the goal for their median, if this run asserts goals. */
function report(what: string, times: number[], goal = Infinity): void {
  const median = percentile(times, 0.5);
  process.stdout.write(`${what}: ${times.join(', ')} ms, median ${median}\n`);
  if (assertsGoals) expect(median).toBeLessThanOrEqual(goal);
}

test('a pod that hangs leaves the traffic, another comes, and no request fails', async () => {
  const times: number[] = [];
  const before = await failed();
  for (let rounds = short ? 1 : 10; rounds > 0; rounds -= 1) {
    const [pod] = await webPods(cluster);
    const at = await hang(pod!);
    times.push((await left([pod!])) - at);
    await replaced([pod!]);
  }
  expect(await kubectl(cluster, ['describe', 'resilientservice', WEB])).toMatch(/TakenOut .* did not answer/);
  await sleep(1_500); // The wait covers the last requests and their retries.
  const failures = (await failed()) - before;
  process.stdout.write(`${failures} requests failed twice\n`);
  report('hung pods left after', times, HUNG_OUT_WITHIN_MS);
  // A few requests fail because their retry met the same pod.
  if (assertsGoals) expect(failures).toBeLessThanOrEqual(5);
});

test('a pod that stands still for a moment leaves the traffic and returns, and no other comes', async () => {
  const before = await uids();
  const [pod] = await webPods(cluster);
  const stopped = await PodProcess.of(pod!);
  await stopped.signal('STOP');
  await left([pod!]);
  const at = await stopped.signal('CONT');
  report('a slow pod was back after', [(await whole()) - at]);
  expect(await uids()).toEqual(before);
  expect(await kubectl(cluster, ['describe', 'resilientservice', WEB])).toMatch(/Suspended .* did not answer/);
});

(short ? test.skip : test)(
  'when more than half of the pods hang, half of them stay until others are ready',
  async () => {
    const pods = (await webPods(cluster)).slice(0, REPLICAS - 1);
    const processes = await Promise.all(pods.map((pod) => PodProcess.of(pod)));
    const at = Date.now();
    await Promise.all(processes.map((process) => process.signal('STOP')));
    await endpoints.when('half have left', (names) => names.length <= REPLICAS / 2);
    // A pod is replaced, or restarted by the kubelet, whichever comes first.
    const isStopped = (now: Pod) => pods.some((pod) => containerOf(pod) === containerOf(now));
    await waitUntil(
      'all pods run',
      async () => (await webPods(cluster)).filter((pod) => !isStopped(pod)).length === REPLICAS,
      { withinMs: 180_000, everyMs: 1_000 },
    );
    await whole();
    expect(endpoints.fewestSince(at)).toBeGreaterThanOrEqual(REPLICAS / 2);
  },
);

(short ? test.skip : test)('an operator that is killed while a pod hangs is followed by one that goes on', async () => {
  const lease = ['get', 'lease', 'tradewind-operator'];
  const { spec } = await kubectlJson<{ spec: { holderIdentity: string } }>(cluster, lease);
  const [pod] = await webPods(cluster);
  const at = await hang(pod!);
  await kubectl(cluster, ['delete', 'pod', spec.holderIdentity, '--grace-period=0', '--force']);
  report('with the operator killed, a hung pod left after', [(await left([pod!])) - at]);
  await replaced([pod!]);
  await kubectl(cluster, ['wait', `pod/${pod!.metadata.name}`, '--for=delete', '--timeout=60s']);
});

(short ? test.skip : test)('pods of a dead node leave the traffic, and others come elsewhere', async () => {
  const times: number[] = [];
  const wholeAgain: number[] = [];
  const client = await clientNode(cluster);
  for (let rounds = 3; rounds > 0; rounds -= 1) {
    const pods = await webPods(cluster);
    const node = (await workersOf(cluster)).find(
      (name) => name !== client && pods.some(({ spec }) => spec.nodeName === name),
    );
    if (node === undefined) throw new Error('no node has pods of it, and not the client');
    const at = await nodes.kill(node);
    try {
      const lost = pods.filter(({ spec }) => spec.nodeName === node);
      times.push((await left(lost)) - at);
      wholeAgain.push((await replaced(lost)) - at);
    } finally {
      await nodes.start(node);
    }
    await kubectl(cluster, ['wait', `node/${node}`, '--for=condition=Ready', '--timeout=120s']);
    await kubectl(cluster, ['wait', 'pods', '--selector', 'tradewind.dev/taken-out', '--for=delete', '--timeout=120s']);
    await whole();
  }
  report('all pods were ready after', wholeAgain);
  report('pods of a dead node left after', times, NODE_OUT_WITHIN_MS);
});

test('without the operator a suspended pod returns, pods serve, and a rollout finishes', async () => {
  const patient = JSON.stringify({ spec: { health: { replaceAfterSeconds: 3_600 } } });
  await kubectl(cluster, ['patch', 'resilientservice', WEB, '--type=merge', '--patch', patient]);
  const [pod] = await webPods(cluster);
  const stopped = await PodProcess.of(pod!);
  await stopped.signal('STOP');
  await left([pod!]);
  await kubectl(cluster, ['scale', OPERATOR, '--replicas=0']);
  await kubectl(cluster, ['wait', 'pods', '--selector', OPERATOR_PODS, '--for=delete', '--timeout=60s']);
  await stopped.signal('CONT');
  await endpoints.when('the pod is back', (pods) => pods.includes(pod!.metadata.name));
  await sleep(2_500); // The wait covers the requests that met the stopped pod, and their retries.
  const before = await failed();
  await kubectl(cluster, ['rollout', 'restart', `deployment/${WEB}`]);
  await kubectl(cluster, ['rollout', 'status', `deployment/${WEB}`, '--timeout=120s']);
  if (assertsGoals) expect(await failed()).toBe(before);
});
