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

interface Limit {
  name: string;
  value: string;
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

/** PostgreSQL replays no WAL that was written with a higher limit, such as `max_connections`, than its own. */
class LimitTooLow extends Unrestorable {
  readonly limit: Limit;

  constructor(limit: Limit) {
    super(`the backups were written with ${limit.name} = ${limit.value}`);
    this.limit = limit;
  }
}

/** Restores a cluster's backups into a scratch cluster, lends that to `use`, and removes it. @throws Unrestorable */
export async function withScratch<Result>(
  cluster: Cluster,
  { source, to }: { source: PostgresCluster; to: Date | undefined },
  work: Work,
  use: (scratch: Server) => Promise<Result>,
): Promise<Result> {
  const { name } = scratchOf(source, to).metadata;
  const remove = () =>
    kubectl(cluster, ['delete', CLUSTERS, name, '--ignore-not-found', '--cascade=foreground', '--timeout=5m']);
  const start = async (limits: Record<string, string>): Promise<void> => {
    // A command that was killed has left its scratch cluster behind, and so has an attempt with lower limits.
    await remove();
    await kubectl(cluster, ['create', '--filename', '-'], JSON.stringify(scratchOf(source, to, limits)));
    await showUntilDone(work, () => readState(cluster, name)).catch((error: unknown) => {
      if (!(error instanceof LimitTooLow) || limits[error.limit.name] === error.limit.value) throw error;
      work.say(`Starting again, since ${error.message}.`);
      return start({ ...limits, [error.limit.name]: error.limit.value });
    });
  };
  work.say(`Restoring the backups of ${source.name} into the cluster ${name}.`);
  try {
    await start({});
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
  for (const pod of items) await checkPod(cluster, name, pod);
  return `${name}: ${items.flatMap(obstaclesOf)[0] ?? status.phase ?? "waiting for CloudNativePG's operator"}`;
}

/** A recovery that meets a higher limit pauses in a pod that keeps running, so only its log tells. @throws Unrestorable */
async function checkPod(cluster: Cluster, name: string, pod: Pod): Promise<void> {
  const hasFailed = pod.status.phase === 'Failed' || containersOf(pod).some((each) => each.restartCount > 2);
  if (!hasFailed && pod.status.phase !== 'Running') return;
  const logs = ['logs', pod.metadata.name, '--all-containers', '--ignore-errors', '--tail=200'];
  const log = await kubectl(cluster, logs).catch((error: unknown) => {
    // Other errors pass, as when the operator has deleted the pod meanwhile.
    if (/forbidden/i.test(errorMessage(error))) throw error;
    return '';
  });
  const limit = findLimit(log);
  if (limit) throw new LimitTooLow(limit);
  if (hasFailed) throw new Unrestorable(`${name} does not start from the backups: ${findCause(log)}`);
}

function containersOf({ status: { initContainerStatuses = [], containerStatuses = [] } }: Pod): ContainerStatus[] {
  return [...initContainerStatuses, ...containerStatuses];
}

function obstaclesOf(pod: Pod): string[] {
  const unschedulable = pod.status.conditions?.find(({ reason }) => reason === 'Unschedulable');
  return [unschedulable, ...containersOf(pod).map(({ state }) => state.waiting)].flatMap((each) => each?.message ?? []);
}

export function findLimit(log: string): Limit | undefined {
  const [, name, value] =
    /(\w+) = \d+ is a lower setting than on the primary server, where its value was (\d+)/.exec(log) ?? [];
  return name && value ? { name, value } : undefined;
}

/** Finds why a restore failed in its pod's log. The complaints of PostgreSQL and of Barman say more than the exit codes that follow. */
function findCause(log: string): string {
  const patterns = [
    // The state 57P03 is the refusal of a connection during the start.
    /"error_severity":"(?:FATAL|PANIC)","sql_state_code":"(?!57P03)\w+","message":"((?:[^"\\]|\\.)*)"/,
    /ERROR: ((?:[^"\\]|\\[^n])*)/,
    /"level":"error".*?"error":"((?:[^"\\]|\\.)*)"/,
  ];
  const cause = patterns.map((pattern) => pattern.exec(log)?.[1]).find(Boolean);
  return cause?.replaceAll('\\"', '"') ?? 'its pod has failed without a message';
}
