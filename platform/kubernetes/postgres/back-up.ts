import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { kubectl, kubectlJson, type Cluster } from '../kubectl.ts';
import { flushArchive } from './archive.ts';
import { deleteFailedBackups } from './bucket/clean.ts';
import { endHungBackups, type Place } from './bucket/folder.ts';
import { API, CLUSTERS, PLUGIN, readClusters, SIDECAR, type ClusterResource } from './resources.ts';
import { primaryOf } from './server.ts';
import { showUntilDone, type Work } from './work.ts';

const HANG_CHECK_EVERY_S = 30;
const FAILED = /fail|invalid/i;

interface Backup {
  spec: { cluster: { name: string } };
  status?: { phase?: string; error?: string };
}

export interface BackedUp {
  clusters: string[];
  /** The failed base backups that were deleted, as `FOLDER/base/ID`. */
  deleted: string[];
}

/** Takes a base backup of each cluster that has a bucket, and then deletes its failed ones. @throws Error in one line */
export async function backUpClusters(cluster: Cluster, work: Work): Promise<BackedUp> {
  const clusters = (await readClusters(cluster)).flatMap(({ archive, ...each }) =>
    archive ? { ...each, archive } : [],
  );
  if (clusters.length === 0)
    throw new Error(`no PostgreSQL in the namespace ${cluster.namespace} has a bucket: see docs/operate/backups.md`);
  const deleted: string[] = [];
  for (const { name, archive } of clusters) {
    // A base backup is of no use without its WAL, and would wait for a failing archive without end.
    await flushArchive(primaryOf(cluster, clusters, name), work);
    const place = { name, folder: archive.parameters };
    await backUp(cluster, place, work);
    const ids = await deleteFailedBackups(cluster, place, work).catch((error: unknown) => {
      work.signal.throwIfAborted();
      work.say(`Warning: the bucket of ${name} was not cleaned of failed base backups: ${errorMessage(error)}.`);
      return [];
    });
    deleted.push(...ids.map((id) => `${archive.parameters.serverName}/base/${id}`));
  }
  return { clusters: clusters.map(({ name }) => name), deleted };
}

/**
 * Checks that each cluster without a base backup can archive, and starts one unless that is underway. The schedule's first
 * backup fails if the bucket is given to a running cluster, whose pods get the plugin only later.
 * @throws Error in one line
 */
export async function startFirstBackups(cluster: Cluster, work: Work): Promise<void> {
  const lacking = async () => (await readClusters(cluster)).filter(({ archive }) => archive && !archive.lastBackup);
  for (const { name } of await lacking()) {
    work.say(`Waiting until the cluster ${name} can take its first backup`);
    await showUntilDone(work, async () => ((await hasPlugin(cluster, name)) ? undefined : `${name} is starting`));
    await flushArchive(primaryOf(cluster, await readClusters(cluster), name), work);
    const { items } = await kubectlJson<{ items: Backup[] }>(cluster, ['get', 'backups.postgresql.cnpg.io']);
    const phases = items.flatMap(({ spec, status }) =>
      spec.cluster.name === name ? (status?.phase ?? 'pending') : [],
    );
    const isUnderway = phases.some((phase) => phase !== 'completed' && !FAILED.test(phase));
    if (!isUnderway && (await lacking()).some((each) => each.name === name)) await startBackup(cluster, name);
  }
}

/** Whether all instances are ready, and have the plugin's container. */
async function hasPlugin(cluster: Cluster, name: string): Promise<boolean> {
  const containers = await kubectl(cluster, [
    ...['get', 'pods', `--selector=cnpg.io/cluster=${name},cnpg.io/podRole=instance`],
    '--output=jsonpath={.items[*].spec.initContainers[*].name}',
  ]);
  const { spec, status } = await kubectlJson<ClusterResource>(cluster, ['get', CLUSTERS, name]);
  const sidecars = containers.split(' ').filter((each) => each === SIDECAR).length;
  return sidecars === spec.instances && status?.readyInstances === spec.instances;
}

/** @returns the Backup's kind and name */
function startBackup(cluster: Cluster, name: string): Promise<string> {
  const spec = { cluster: { name }, target: 'primary', method: 'plugin', pluginConfiguration: { name: PLUGIN } };
  const manifest = { apiVersion: API, kind: 'Backup', metadata: { generateName: `${name}-` }, spec };
  return kubectl(cluster, ['create', '--filename', '-', '--output', 'name'], JSON.stringify(manifest));
}

async function backUp(cluster: Cluster, place: Place, work: Work): Promise<void> {
  const { name } = place;
  let checked = performance.now();
  const backup = await startBackup(cluster, name);
  await showUntilDone(work, async () => {
    if (performance.now() - checked > HANG_CHECK_EVERY_S * 1_000) {
      const timeout = { seconds: HANG_CHECK_EVERY_S, signal: work.signal };
      for (const cause of await endHungBackups(cluster, place, timeout).catch(() => []))
        work.say(`Barman was ended, since it hung after a backup of ${name} had failed: ${cause}`);
      checked = performance.now();
    }
    const { status: { phase = 'pending', error = phase } = {} } = await kubectlJson<Backup>(cluster, ['get', backup]);
    if (FAILED.test(phase))
      throw new Error(
        `the backup of the cluster ${name} has failed: ${error}; the log of its container ${SIDECAR} says why`,
      );
    return phase === 'completed' ? undefined : `The backup of ${name} is ${phase}`;
  });
}
