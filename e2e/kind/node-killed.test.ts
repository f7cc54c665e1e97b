import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import { e2eConfig } from '../harness/config.ts';
import { postgresNodeOf, nodes, untilNodeReady, workerWithoutPostgres } from './harness/nodes.ts';
import { failPodsUnderLoad } from './harness/fail-pods-under-load.ts';
import { isReady, podsOf, servicePodsOn } from './harness/pods.ts';
import { openKindTestBed } from './harness/kind-test-bed.ts';
import { assertsGoals, injectUnderKindLoad } from './harness/inject-under-load.ts';

const { short } = e2eConfig(process.env);
const cluster = resolveCluster('kind', process.env);
/** How long the node is down, which is longer than Kubernetes takes to stop sending it requests. */
const DOWN_MS = 60_000;
/** The longest tolerated outage for clients that wait a second for a connection, and retry once. */
const OUTAGE_MS = 10_000;

async function killed(node: string, how: string) {
  return injectUnderKindLoad(await openKindTestBed({ spare: node }), {
    victim: 'node',
    how,
    async inject() {
      await nodes.kill(node);
      await sleep(DOWN_MS);
      await nodes.start(node);
    },
    waitUntilHealthy: (withinMs) => untilNodeReady(cluster, node, withinMs),
  });
}

test('a node without PostgreSQL is killed: what has replicas elsewhere goes on within ten seconds', async () => {
  const { placingAgain } = await killed(await workerWithoutPostgres(cluster), 'killed, without PostgreSQL');
  if (assertsGoals) expect(placingAgain).toBeLessThanOrEqual(OUTAGE_MS);
});

test('a node is killed: gateways elsewhere leave its pods within two seconds, and no request fails', async () => {
  const node = await workerWithoutPostgres(cluster);
  const gateway = (await podsOf(cluster, 'gateway')).find((pod) => isReady(pod) && pod.spec.nodeName !== node);
  if (!gateway) throw new Error(`every gateway is on ${node}`);
  await failPodsUnderLoad(await openKindTestBed({ spare: node, gateway }), {
    victim: 'node',
    how: 'killed, with pods behind the gateway',
    pods: await servicePodsOn(cluster, node),
    strike: () => nodes.kill(node),
    forMs: DOWN_MS - 10_000,
    lastRequestWithinMs: 2_000,
    async afterwards() {
      await sleep(DOWN_MS);
      await nodes.start(node);
    },
    waitUntilHealthy: (withinMs) => untilNodeReady(cluster, node, withinMs),
  });
});

(short ? test.skip : test)(
  "PostgreSQL's node is killed: its volume stays there, and what was answered meanwhile settles",
  async () => {
    await killed(await postgresNodeOf(cluster), 'killed, with PostgreSQL');
  },
);
