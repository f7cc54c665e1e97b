import { setTimeout as sleep } from 'node:timers/promises';
import { helm, identifyCluster } from '@tradewind/deploy/rollout/cluster.ts';
import { kubectl, kubectlJson, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { CLUSTERS, HEALTHY, readClusters } from '@tradewind/kubernetes/postgres/resources.ts';
import { untilSettled } from '@tradewind/kubernetes/postgres/settle.ts';
import { docker } from '@tradewind/run/compose/servers/docker.ts';
import { report } from '../../../test/bed/experiment.ts';
import { poll, waitUntil } from '../../../test/harness/wait-until.ts';
import { readPrimary, readPromotion } from '../cloudnative-pg/failover.ts';
import { PATIENTLY, seconds, setValues } from '../cloudnative-pg/stage.ts';
import { nodes, untilNodeReady, workersOf } from '../harness/nodes.ts';
import { isReady, type Pod } from '../harness/pods.ts';
import type { Stage } from '../own-system/scenes.ts';
import { measure } from './outcomes.ts';

const PLANNED = { isPlanned: true, pauseMs: 35_000 };
const SWITCHOVER = { isPlanned: true, pauseMs: 15_000 };
const WITHOUT_BUCKET = { isPlanned: false, pauseMs: 60_000 };
const DEATH = { isPlanned: false, pauseMs: 120_000 };
const STARVED = { isPlanned: false, pauseMs: Infinity };
const RESUMES_WITHIN_MS = 5_000;
/** A node that is killed stays away at least this long, so that Kubernetes takes it for lost. */
const DOWN_MS = 60_000;
const STARVING_MS = 120_000;
const SERVICES = ['gateway', 'rooms', 'bookings'].map((name) => `deployment/${name}`);

export const scenes: Record<string, (stage: Stage) => Promise<unknown>> = {
  switchover: (stage) => play(stage, 'a switchover', SWITCHOVER, () => switchOver(stage.cluster)),

  'bucket-hangs': (stage) =>
    play(stage, 'a switchover while the bucket hangs', WITHOUT_BUCKET, async (untilServed) => {
      const bucket = process.env['S3_CONTAINER'] ?? 's3';
      await docker('pause', bucket);
      await switchOver(stage.cluster)
        .then(untilServed)
        .finally(() => docker('unpause', bucket));
    }),

  async drained(stage) {
    for (const node of await workersOf(stage.cluster))
      await play(stage, `${node} is drained`, PLANNED, async () => {
        const drain = ['drain', node, '--ignore-daemonsets', '--delete-emptydir-data', '--timeout=10m'];
        await kubectl(stage.cluster, drain).finally(() => kubectl(stage.cluster, ['uncordon', node]));
      });
  },

  rolled: (stage) =>
    play(stage, 'all services are rolled at once', PLANNED, async () => {
      await kubectl(stage.cluster, ['rollout', 'restart', ...SERVICES]);
      for (const each of SERVICES) await kubectl(stage.cluster, ['rollout', 'status', each, '--timeout=10m']);
    }),

  /** The system may be slow here, but must cancel nothing, and recover by itself. */
  starved: (stage) =>
    play(stage, 'the nodes starve while all services are rolled', STARVED, async (untilServed) => {
      await kubectl(stage.cluster, ['rollout', 'restart', ...SERVICES]);
      await nodes.starve(STARVING_MS);
      await untilServed();
      await untilWhole(stage.cluster);
    }),

  async upgraded(stage) {
    const { system, cluster, hotel } = stage;
    hotel.write('rooms.ts', `${hotel.read('rooms.ts')}console.error('The rooms have changed.');\n`);
    setValues(hotel, { 'postgres.resources.requests.memory': '300Mi' });
    await play(stage, "a service and PostgreSQL's memory are upgraded", PLANNED, async () => {
      await system.deploy();
      const phases = (await readClusters(cluster)).map(({ phase }) => phase);
      report('  when `deploy` ends', { holds: phases.every((phase) => phase === HEALTHY), says: phases.join(', ') });
    });
    await play(stage, 'the release is rolled back', PLANNED, async () => {
      const before = await readClusters(cluster);
      await helm(await identifyCluster(cluster), ['rollback', 'hotel', '--wait', '--timeout=10m']);
      const quiet = () => undefined;
      await untilSettled(cluster, before, { signal: AbortSignal.timeout(PATIENTLY.withinMs), say: quiet, show: quiet });
    });
  },

  /** The first node has the leading operator, and gets the primary. */
  async killed(stage) {
    const { cluster } = stage;
    await untilWhole(cluster);
    const instances = await readInstances(cluster);
    const first = instances.length > 0 ? await findLeadingOperator(cluster) : undefined;
    const target = instances.find(({ spec }) => spec.nodeName === first)?.metadata.name;
    if (target && target !== (await readPrimary(cluster))) await switchOver(cluster, target);
    for (const node of (await workersOf(cluster)).sort(
      (one, other) => Number(other === first) - Number(one === first),
    )) {
      await untilWhole(cluster);
      await play(stage, `${node} is killed${await describeRoles(cluster, node)}`, DEATH, async (untilServed) => {
        await nodes.kill(node);
        await Promise.all([sleep(DOWN_MS), untilServed()]).finally(() => nodes.start(node));
        await untilNodeReady(cluster, node, PATIENTLY.withinMs);
      });
    }
  },
};

/** Measures a fault on a whole system, and gives the phases of a change of the primary. */
async function play(
  stage: Stage,
  name: string,
  goals: typeof DEATH,
  fault: (untilServed: () => Promise<void>) => Promise<unknown>,
): Promise<void> {
  const { cluster, system } = stage;
  await untilWhole(cluster);
  const former = await readPrimary(cluster);
  const patient = await system.connect({ origin: stage.client.options.origin, retryForMs: PATIENTLY.withinMs });
  const untilServed = async () => void (await patient.call('/rooms', { roomId: crypto.randomUUID() }));
  const { from, until } = await measure(stage, name, goals, () => fault(untilServed));
  if ((await readPrimary(cluster)) === former) return;
  const { promoted, joined } = await readPromotion(cluster);
  const chosen = Date.parse(
    await kubectl(cluster, ['get', CLUSTERS, 'database', '--output=jsonpath={.status.targetPrimaryTimestamp}']),
  );
  report('  its phases', {
    holds: until - joined <= RESUMES_WITHIN_MS,
    says: `a primary is chosen ${seconds(chosen - from)}, promoted ${seconds(promoted - chosen)}, followed by a standby ${seconds(joined - promoted)}, an outcome ${seconds(until - joined)}`,
  });
}

/** Asks for a switchover as CloudNativePG's plugin of kubectl does, and waits for the promotion. */
async function switchOver(cluster: Cluster, target?: string): Promise<void> {
  const former = await readPrimary(cluster);
  const targetPrimary =
    target ?? (await readInstances(cluster)).find(({ metadata }) => metadata.name !== former)?.metadata.name;
  const status = { targetPrimary, targetPrimaryTimestamp: new Date().toISOString(), phase: 'Switchover in progress' };
  const patch = ['--subresource=status', '--type=merge', `--patch=${JSON.stringify({ status })}`];
  await kubectl(cluster, ['patch', CLUSTERS, 'database', ...patch]);
  await poll('a standby is promoted', async () => (await readPrimary(cluster)) !== former, PATIENTLY);
}

async function untilWhole(cluster: Cluster): Promise<void> {
  const isWhole = async () => {
    const { items } = await kubectlJson<{ items: Pod[] }>(cluster, ['get', 'pods', '--selector=!job-name']);
    const clusters = await readClusters(cluster);
    return (
      items.every(isReady) && clusters.every(({ phase, ready, spec }) => phase === HEALTHY && ready === spec.instances)
    );
  };
  // A starved API server may not answer for a while.
  await waitUntil('every pod is ready', () => isWhole().catch(() => false), PATIENTLY);
}

async function readInstances(cluster: Cluster): Promise<Pod[]> {
  const selector = '--selector=cnpg.io/cluster=database,cnpg.io/podRole=instance';
  return (await kubectlJson<{ items: Pod[] }>(cluster, ['get', 'pods', selector])).items;
}

/** Returns the node of the operator that holds the Lease. */
async function findLeadingOperator(cluster: Cluster): Promise<string> {
  const own = { ...cluster, namespace: 'cnpg-system' };
  const holders = await kubectl(own, ['get', 'leases', '--output=jsonpath={.items[*].spec.holderIdentity}']);
  const [pod = ''] = /cnpg-controller-manager[^_ ]*/.exec(holders) ?? [];
  return kubectl(own, ['get', 'pod', pod, '--output=jsonpath={.spec.nodeName}']);
}

async function describeRoles(cluster: Cluster, node: string): Promise<string> {
  const primary = await readPrimary(cluster);
  if (!primary) return '';
  const has = [
    (await readInstances(cluster)).some(({ metadata, spec }) => metadata.name === primary && spec.nodeName === node) &&
      'the primary',
    (await findLeadingOperator(cluster)) === node && 'the leading operator',
  ].filter(Boolean);
  return has.length > 0 ? `, with ${has.join(' and ')}` : '';
}
