import { kubectl, kubectlJson, type Cluster } from '../kubectl.ts';
import { flushArchive } from './archive.ts';
import { API, CLUSTERS, PLUGIN, readClusters, type ClusterResource } from './resources.ts';
import { primaryOf } from './server.ts';
import { showUntilDone, type Work } from './work.ts';

const SIDECAR = 'plugin-barman-cloud';
const FAILED = /fail|invalid/i;

interface Backup {
  spec: { cluster: { name: string } };
  status?: { phase?: string; error?: string };
}

/** Takes a base backup of each cluster that has a bucket. @returns the names of the clusters @throws Error in one line */
export async function backUpClusters(cluster: Cluster, work: Work): Promise<string[]> {
  const clusters = (await readClusters(cluster)).filter(({ archive }) => archive);
  if (clusters.length === 0)
    throw new Error(`no PostgreSQL in the namespace ${cluster.namespace} has a bucket: see docs/operate/backups.md`);
  for (const { name } of clusters) {
    // A base backup is of no use without its WAL, and would wait for a failing archive without end.
    await flushArchive(primaryOf(cluster, clusters, name), work);
    await backUp(cluster, name, work);
  }
  return clusters.map(({ name }) => name);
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

async function backUp(cluster: Cluster, name: string, work: Work): Promise<void> {
  const backup = await startBackup(cluster, name);
  await showUntilDone(work, async () => {
    const { status: { phase = 'pending', error = phase } = {} } = await kubectlJson<Backup>(cluster, ['get', backup]);
    if (FAILED.test(phase)) throw new Error(`the backup of the cluster ${name} has failed: ${error}`);
    return phase === 'completed' ? undefined : `The backup of ${name} is ${phase}`;
  });
}
