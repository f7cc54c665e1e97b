import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { kubectl, kubectlJson, type Cluster } from '../kubectl.ts';
import { findLastWal, findOrigin, Unrestorable } from './origin.ts';
import { scratchNameOf, scratchOf, type Origin } from './plan.ts';
import { containersOf, hasFailed, readLog, readPods, type Pod } from './pods.ts';
import { CLUSTERS, HEALTHY, type ClusterResource, type PostgresCluster } from './resources.ts';
import { findCause, findFailedBase, findLimit, type Limit } from './restore-log.ts';
import { serverInPod, type Server } from './server.ts';
import { showUntilDone, type Work } from './work.ts';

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
  use: (scratch: Server, origin: Origin) => Promise<Result>,
): Promise<Result> {
  const name = scratchNameOf(source.name);
  const origin = await findOrigin(cluster, { source, to }, work);
  const barmanObjectName = source.archive?.restoreStore ?? origin.folder.barmanObjectName;
  const folder = { ...origin.folder, barmanObjectName };
  const remove = () =>
    kubectl(cluster, ['delete', CLUSTERS, name, '--ignore-not-found', '--cascade=foreground', '--timeout=5m']);
  const lookUp = async () => {
    // A source without pods cannot list its bucket. It archives nothing either, so the scratch's pod finds the same end later.
    if (!to && source.ready === 0) origin.lastWal ??= await findLastWal(cluster, { name, folder }, work.signal);
    return readState(cluster, name);
  };
  const start = async (limits: Record<string, string>): Promise<void> => {
    // A command that was killed has left its scratch cluster behind, and so has an attempt with lower limits.
    await remove();
    await kubectl(
      cluster,
      ['create', '--filename', '-'],
      JSON.stringify(scratchOf(source, { ...origin, folder, to }, limits)),
    );
    await showUntilDone(work, lookUp).catch((error: unknown) => {
      if (!(error instanceof LimitTooLow) || limits[error.limit.name] === error.limit.value) throw error;
      work.say(`Starting again, since ${error.message}.`);
      return start({ ...limits, [error.limit.name]: error.limit.value });
    });
  };
  const base = origin.baseBackup ? `, from ${origin.folder.serverName}/base/${origin.baseBackup}` : '';
  work.say(`Restoring the backups of ${source.name} into the cluster ${name}${base}.`);
  try {
    await start({});
    return await use(serverInPod(cluster, `${name}-1`), origin);
  } finally {
    await remove().catch((error: unknown) => work.say(`Delete the cluster ${name} yourself: ${errorMessage(error)}`));
  }
}

/** Says what a new cluster waits for, or nothing once it is ready. */
async function readState(cluster: Cluster, name: string): Promise<string | undefined> {
  const { status = {} } = await kubectlJson<ClusterResource>(cluster, ['get', CLUSTERS, name]);
  // The operator replaces the first pod once it is ready, to take the plugin out of it.
  if (status.readyInstances && status.phase === HEALTHY) return undefined;
  const items = await readPods(cluster, name);
  for (const pod of items) await checkPod(cluster, name, pod);
  return `${name}: ${items.flatMap(obstaclesOf)[0] ?? status.phase ?? "waiting for CloudNativePG's operator"}`;
}

/**
 * A recovery that meets a higher limit pauses in a container that keeps running, so only its log tells. That is an init container,
 * so the pod is still `Pending`.
 * @throws Unrestorable
 */
async function checkPod(cluster: Cluster, name: string, pod: Pod): Promise<void> {
  if (!hasFailed(pod) && !containersOf(pod).some(({ state }) => state.running)) return;
  const log = await readLog(cluster, pod);
  const limit = findLimit(log);
  if (limit) throw new LimitTooLow(limit);
  if (hasFailed(pod) || findFailedBase(log))
    throw new Unrestorable(`${name} does not start from the backups: ${findCause(log)}`);
}

function obstaclesOf(pod: Pod): string[] {
  const unschedulable = pod.status.conditions?.find(({ reason }) => reason === 'Unschedulable');
  return [unschedulable, ...containersOf(pod).map(({ state }) => state.waiting)].flatMap((each) => each?.message ?? []);
}
