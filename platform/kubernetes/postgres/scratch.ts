import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { kubectl, kubectlJson, type Cluster } from '../kubectl.ts';
import { scratchOf } from './plan.ts';
import { CLUSTERS, type ClusterResource, type PostgresCluster } from './resources.ts';
import { serverInPod, type Server } from './server.ts';
import { showUntilDone, type Work } from './work.ts';

interface ContainerStatus {
  name: string;
  restartCount: number;
  state: { waiting?: { message?: string } };
}

interface Pod {
  metadata: { name: string };
  status: {
    phase: string;
    conditions?: { reason?: string; message?: string }[];
    initContainerStatuses?: ContainerStatus[];
    containerStatuses?: ContainerStatus[];
  };
}

/** The error for backups from which PostgreSQL does not start. */
export class Unrestorable extends Error {}

/** Restores a cluster's backups into a scratch cluster, lends that to `use`, and removes it. @throws Unrestorable */
export async function withScratch<Result>(
  cluster: Cluster,
  { source, to }: { source: PostgresCluster; to: Date | undefined },
  work: Work,
  use: (scratch: Server) => Promise<Result>,
): Promise<Result> {
  const manifest = scratchOf(source, to);
  const { name } = manifest.metadata;
  const remove = () =>
    kubectl(cluster, ['delete', CLUSTERS, name, '--ignore-not-found', '--cascade=foreground', '--timeout=5m']);
  // A command that was killed has left its scratch cluster behind.
  await remove();
  work.say(`Restoring the backups of ${source.name} into the cluster ${name}.`);
  try {
    await kubectl(cluster, ['create', '--filename', '-'], JSON.stringify(manifest));
    await showUntilDone(work, () => readState(cluster, name));
    return await use(serverInPod(cluster, `${name}-1`));
  } finally {
    await remove().catch((error: unknown) => work.say(`Delete the cluster ${name} yourself: ${errorMessage(error)}`));
  }
}

/** Says what a new cluster waits for, or nothing once it is ready. */
async function readState(cluster: Cluster, name: string): Promise<string | undefined> {
  const { status = {} } = await kubectlJson<ClusterResource>(cluster, ['get', CLUSTERS, name]);
  // The operator replaces the first pod once it is ready, to take the plugin out of it.
  if (status.readyInstances && status.phase === 'Cluster in healthy state') return undefined;
  const { items } = await kubectlJson<{ items: Pod[] }>(cluster, ['get', 'pods', `--selector=cnpg.io/cluster=${name}`]);
  const failed = items.find(
    (pod) => pod.status.phase === 'Failed' || containersOf(pod).some((each) => each.restartCount > 2),
  );
  if (failed) {
    const log = await kubectl(cluster, [
      'logs',
      failed.metadata.name,
      '--all-containers',
      '--ignore-errors',
      '--tail=200',
    ]);
    throw new Unrestorable(`${name} does not start from the backups: ${findCause(log)}`);
  }
  return `${name}: ${items.flatMap(obstaclesOf)[0] ?? status.phase ?? "waiting for CloudNativePG's operator"}`;
}

function containersOf({ status: { initContainerStatuses = [], containerStatuses = [] } }: Pod): ContainerStatus[] {
  return [...initContainerStatuses, ...containerStatuses];
}

function obstaclesOf(pod: Pod): string[] {
  const unschedulable = pod.status.conditions?.find(({ reason }) => reason === 'Unschedulable');
  return [unschedulable, ...containersOf(pod).map(({ state }) => state.waiting)].flatMap((each) => each?.message ?? []);
}

/** Finds why a restore failed in its pod's log. The complaints of PostgreSQL and of Barman say more than the exit codes that follow. */
export function findCause(log: string): string {
  const patterns = [
    // The state 57P03 is the refusal of a connection during the start.
    /"error_severity":"(?:FATAL|PANIC)","sql_state_code":"(?!57P03)\w+","message":"((?:[^"\\]|\\.)*)"/,
    /ERROR: ((?:[^"\\]|\\[^n])*)/,
    /"level":"error".*?"error":"((?:[^"\\]|\\.)*)"/,
  ];
  const cause = patterns.map((pattern) => pattern.exec(log)?.[1]).find(Boolean);
  return cause?.replaceAll('\\"', '"') ?? 'its pod has failed without a message';
}
