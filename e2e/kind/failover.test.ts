import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { kubectl, kubectlJson } from '@tradewind/kubernetes/kubectl.ts';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import { docker } from '@tradewind/run/compose/servers/docker.ts';
import { percentile } from '@tradewind/run/os/percentile.ts';
import { e2eConfig } from '../harness/config.ts';
import { ActivePassive } from './harness/active-passive.ts';
import { controlPlaneOf } from './harness/nodes.ts';
import { PodProcess, untilReady, type Pod } from './harness/pods.ts';
import { switchOnOperator } from './harness/switch-on-operator.ts';

const OPERATOR = 'tradewind-operator';
const NAME = 'active-passive';
const PAUSED_MS = 30_000;
const cluster = resolveCluster('kind', process.env);
const { short } = e2eConfig(process.env);
const times = short ? 1 : 10;
/**
 * For this long after a takeover, the Kubernetes operator gives the new active pod more time to answer. Tests wait it
 * out.
 */
const NEWCOMER_MS = 10_000;

let switchOff: () => Promise<void>;
const pair = new ActivePassive(cluster, NAME);
beforeAll(async () => {
  switchOff = await switchOnOperator(cluster);
  const image = await kubectl(cluster, [
    'get',
    'deployment',
    OPERATOR,
    '--output=jsonpath={.spec.template.spec.containers[0].image}',
  ]);
  await pair.start(image);
});
afterEach(() => {
  expect(pair.most).toEqual({ labelled: 1, addresses: 1 });
});
afterAll(async () => {
  await pair.close();
  await switchOff();
});

const now = async (pod: Pod) => Number(await docker('exec', pod.spec.nodeName ?? '', 'date', '+%s%3N'));
const firewall = (does: '-I' | '-D', { spec, status: { podIP = '' } }: Pod) =>
  docker('exec', spec.nodeName ?? '', 'iptables', does, 'FORWARD', '-s', podIP, '-j', 'DROP');

/** The ways in which the active pod fails. Each returns a function that ends the failure. */
const failures = {
  async killed(pod: Pod) {
    const at = await (await PodProcess.of(pod)).signal('KILL');
    // The pod is deleted and replaced, since the kubelet waits longer before each restart of a container.
    return { at, end: () => kubectl(cluster, ['delete', 'pod', pod.metadata.name, '--grace-period=1']) };
  },
  async hung(pod: Pod) {
    const process = await PodProcess.of(pod);
    return { at: await process.signal('STOP'), end: () => process.signal('CONT') };
  },
  async 'cut off'(pod: Pod) {
    await firewall('-I', pod);
    return { at: await now(pod), end: () => firewall('-D', pod) };
  },
};

/**
 * Measures one failover.
 * @returns the time from the failure of the active pod until another one answers, in ms
 */
async function measure(how: keyof typeof failures): Promise<number> {
  if (!short) await sleep(NEWCOMER_MS);
  const active = await pair.active();
  const { at, end } = await failures[how](active);
  try {
    return (await pair.untilAnswered((answer) => answer.at > at && answer.from !== active.metadata.name)).at - at;
  } finally {
    await end();
    await untilReady(cluster, NAME, { count: 3, withinMs: 60_000 });
  }
}

/** Runs `work` while kind's API server is frozen, so that nothing can be written there. */
async function withoutApiServer(work: () => Promise<void>): Promise<void> {
  const node = await controlPlaneOf(cluster);
  const signal = (name: string) => docker('exec', node, 'pkill', `-${name}`, '-x', 'kube-apiserver');
  await signal('STOP');
  await work().finally(() => signal('CONT'));
}

function report(how: string, figures: number[]): void {
  const sorted = figures.toSorted((a, b) => a - b);
  const median = percentile(sorted, 0.5);
  process.stdout.write(
    `${how}: another pod serves after ${median} ms, at worst ${sorted.at(-1)} ms (${sorted.join(', ')})\n`,
  );
}

test('a user switches over, once for each request', async () => {
  const before = await pair.active();
  const ask = (pod: string) =>
    kubectl(cluster, ['annotate', `resilientservice/${NAME}`, `tradewind.dev/switch-over=${pod}`]);
  await ask('next');
  const { from } = await pair.untilAnswered((answer) => answer.from !== before.metadata.name);
  await ask('nobody');
  const message = 'jsonpath={.status.conditions[?(@.type=="Active")].message}';
  for (const end = Date.now() + 10_000; ; await sleep(200)) {
    const said = await kubectl(cluster, ['get', 'resilientservice', NAME, `--output=${message}`]);
    if (said.includes('has no pod nobody')) break;
    if (Date.now() > end) throw new Error(`the condition says only: ${said}`);
  }
  expect((await pair.active()).metadata.name).toBe(from);
});

test.each(['killed', 'hung', 'cut off'] as const)('the active pod is %s: another one serves', async (how) => {
  const figures: number[] = [];
  for (let count = 0; count < times; count += 1) figures.push(await measure(how));
  report(how, figures);
});

/** These tests take longer than a minute, or would disturb other users of the cluster. */
(short ? describe.skip : describe)('in a cluster of its own', () => {
  test('the API server stands still meanwhile: another pod serves when it is back', async () => {
    const active = await pair.active();
    const process = await PodProcess.of(active);
    await withoutApiServer(async () => {
      await process.signal('STOP');
      await sleep(PAUSED_MS);
    });
    const back = await now(active);
    const { at } = await pair.untilAnswered((answer) => answer.at > back && answer.from !== active.metadata.name);
    await process.signal('CONT');
    report('the API server is back', [at - back]);
  });

  test('the leading operator is killed in the middle of a change: the other one ends it', async () => {
    const figures: number[] = [];
    for (let count = 0; count < times; count += 1) {
      await sleep(NEWCOMER_MS);
      const { items } = await kubectlJson<{ items: Pod[] }>(cluster, [
        'get',
        'pods',
        '--selector',
        `app.kubernetes.io/name=${OPERATOR}`,
      ]);
      const holder = await kubectl(cluster, ['get', 'lease', OPERATOR, '--output=jsonpath={.spec.holderIdentity}']);
      const leader = items.find(({ metadata }) => metadata.name === holder);
      if (!leader) throw new Error(`no operator leads: ${holder}`);
      const [active, operator] = [await pair.active(), await PodProcess.of(leader)];
      const process = await PodProcess.of(active);
      const at = await process.signal('STOP');
      await sleep(250 + 30 * count); // The pause varies, to hit the moments around the operator's write.
      await operator.signal('KILL');
      const answer = await pair.untilAnswered((each) => each.at > at && each.from !== active.metadata.name);
      figures.push(answer.at - at);
      await process.signal('CONT');
      await kubectl(cluster, ['delete', 'pod', holder]);
      await untilReady(cluster, OPERATOR, { count: 2, withinMs: 60_000 });
      await untilReady(cluster, NAME, { count: 3, withinMs: 60_000 });
    }
    report('active pod and leading operator fail', figures);
  });

  test('an update moves the role once, to a new pod, before the old one ends', async () => {
    const from = Date.now();
    await kubectl(cluster, ['rollout', 'restart', `deployment/${NAME}`]);
    await kubectl(cluster, ['rollout', 'status', `deployment/${NAME}`, '--timeout=120s']);
    const { metadata } = await pair.active();
    await pair.untilAnswered((answer) => answer.from === metadata.name);
    const answers = pair.answers.filter(({ at }) => at > from);
    expect(new Set(answers.map((answer) => answer.from)).size).toBe(2);
    const gaps = answers.slice(1).map(({ at }, index) => at - (answers[index]?.at ?? at));
    process.stdout.write(`updated: no answer for ${Math.max(...gaps)} ms at most\n`);
  });
});
