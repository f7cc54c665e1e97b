import { setTimeout as sleep } from 'node:timers/promises';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import { openPortForward } from '@tradewind/kubernetes/kubectl/port-forward.ts';
import { hang } from '../faults/signals.ts';
import { above, below, goes, none, rises } from '../graphs/lines.ts';
import { REPLICATED, replicasOf, someReplicaOf, type Replica } from '../replicas.ts';
import { pass, watch, type Stage } from '../stage.ts';
import type { Step } from './step.ts';

const TAKEOVER_WITHIN_MS = 30_000;
const RESTART_WITHIN_SECONDS = 150;

export const gateway: Step = {
  shows: 'failover of the active gateway',
  breaks: 'The active gateway hangs.',
  graphs: [
    {
      panel: ['failover', 'Gateways'],
      promise: 'The standby becomes active.',
      isKept: goes(below(0.5), above(0.5)),
    },
  ],
  async play(stage) {
    const { cluster, traffic, progress } = stage;
    const active = await someReplicaOf(cluster, 'gateway');
    await pass(stage, 'all is well', 15);
    {
      await using _hung = await hang(cluster, active);
      const hungAt = Date.now();
      const successor = await awaitSuccessor(stage, active);
      progress.say(`${active.pod} hangs. ${successor.pod} is active after ${(Date.now() - hungAt) / 1_000} s.`);
      // A Service sends new connections to the active pod, but a port-forward stays with the pod that it has chosen.
      traffic.moveTo(await openPortForward(cluster, 'gateway', 8080));
      await pass(stage, 'one hangs', 15);
    }
    await pass(stage, 'it is back', 15);
  },
};

export const leader: Step = {
  shows: "failover of a service's leader",
  breaks: 'The replica of customers that publishes its events hangs.',
  graphs: [
    {
      panel: ['failover', 'Leaders'],
      only: /^customers-/,
      promise: 'Another replica gets its jobs.',
      isKept: rises,
    },
    {
      panel: ['failover', 'Oldest work'],
      only: /^customers$/,
      promise: 'Orders wait for customers for some seconds, and then go on.',
      isKept: goes(above(1), below(1)),
    },
  ],
  async play(stage) {
    const { cluster, prometheus, progress } = stage;
    await pass(stage, 'all is well', 15);
    const labels = `namespace="${cluster.namespace}", service="${REPLICATED}", lane="log"`;
    const [found] = await prometheus.findLabels(`outbox_leader{${labels}} == 1`);
    const victim = (await replicasOf(cluster, REPLICATED)).find(({ pod }) => pod === found?.pod);
    if (!victim) throw new Error(`no ready replica of ${REPLICATED} publishes its events: see tradewind status`);
    {
      await using _hung = await hang(cluster, victim);
      progress.say(`${victim.pod} hangs now.`);
      await pass(stage, 'it hangs', 25);
    }
    await pass(stage, 'it is back', 15);
  },
};

export const broker: Step = {
  shows: 'an outage of Kafka',
  breaks: "Kafka's pod is deleted.",
  graphs: [
    {
      panel: ['failover', 'Oldest in the outbox'],
      only: /^(orders|customers|inventory) log$/,
      promise: 'Events wait in the outbox, and are published once Kafka is back.',
      isKept: goes(above(3), below(1)),
    },
  ],
  play: (stage) => restart(stage, 'strimzi.io/pool-name=brokers'),
};

export const database: Step = {
  shows: 'an outage of PostgreSQL',
  breaks: "PostgreSQL's pod is deleted.",
  graphs: [
    {
      panel: ['failover', 'Connections lost'],
      only: /^(orders|customers|inventory|payments) postgres$/,
      promise: 'The services lose their connections, and open new ones by themselves.',
      isKept: goes(none, above(0), below(0.5)),
    },
  ],
  play: (stage) => restart(stage, 'statefulset.kubernetes.io/pod-name=postgres-0'),
};

async function awaitSuccessor({ cluster, signal }: Stage, former: Replica): Promise<Replica> {
  for (const end = Date.now() + TAKEOVER_WITHIN_MS; Date.now() < end; await sleep(100, undefined, { signal })) {
    const successor = (await replicasOf(cluster, 'gateway')).find(({ pod }) => pod !== former.pod);
    if (successor) return successor;
  }
  throw new Error('no standby has become active: see kubectl describe resilientservice gateway');
}

/** Deletes the first pod that a selector finds, and waits until the pod of that name is ready again. */
async function restart(stage: Stage, selector: string): Promise<void> {
  const { cluster, progress } = stage;
  const [pod] = (await kubectl(cluster, ['get', 'pods', '--selector', selector, '-o', 'name'])).split('\n');
  if (!pod) throw new Error(`no pod has the label ${selector}: this step needs the chart's own server`);
  await pass(stage, 'all is well', 15);
  const deletedAt = Date.now();
  await kubectl(cluster, ['delete', pod, '--now']);
  const readiness = [
    'get',
    pod,
    '--ignore-not-found',
    '-o',
    'jsonpath={.status.conditions[?(@.type=="Ready")].status}',
  ];
  const isBack = await watch(stage, { title: 'it is away', seconds: RESTART_WITHIN_SECONDS }, async () => ({
    text: `waiting for ${pod}`,
    isDone: (await kubectl(cluster, readiness)) === 'True',
  }));
  if (!isBack) throw new Error(`${pod} is not ready after ${RESTART_WITHIN_SECONDS} s: see kubectl describe ${pod}`);
  progress.say(`${pod} is ready again after ${Math.round((Date.now() - deletedAt) / 1_000)} s.`);
  await pass(stage, 'it is back', 20);
}
