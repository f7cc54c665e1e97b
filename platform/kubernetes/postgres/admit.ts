import { kubectl, type Cluster } from '../kubectl.ts';
import { checkGeneration } from './generation.ts';
import { ADMITTED, CLUSTERS, formerFolderOf, readClusters, readDatabases, type PostgresCluster } from './resources.ts';
import { admitServed, isServed } from './served.ts';
import { primaryOf } from './server.ts';

export interface AdmitOptions {
  /** Admits a cluster although it lacks a part of its backups. */
  acceptShortRestore?: boolean | undefined;
  /** The cluster is a copy beside the original, so it is short as a rule, and its workers must stay paused. */
  drill?: boolean | undefined;
  dryRun?: boolean | undefined;
}

/**
 * Lets the PostgreSQL clusters that a deployment has restored take work, if they have all that their backups have.
 * @returns whether the namespace has only the database of `serve`, which needs no other recovery.
 * @throws Error in one line, before anything has changed, if a cluster is not whole
 */
export async function admitRestored(cluster: Cluster, options: AdmitOptions): Promise<boolean> {
  const clusters = await readClusters(cluster);
  if (clusters.length === 0) return false;
  const restored = clusters.filter((each) => formerFolderOf(each) && !each.isAdmitted);
  for (const each of restored) await requireWhole(cluster, each, options);
  const databases = await readDatabases(cluster);
  const served = databases.filter(isServed);
  if (!options.dryRun) {
    for (const each of served.filter((database) => restored.some(({ name }) => name === database.cluster)))
      await admitServed(primaryOf(cluster, clusters, each.cluster), each.name, options.drill ? 'copy' : 'original');
    for (const { name } of restored)
      await kubectl(cluster, ['annotate', '--overwrite', CLUSTERS, name, `${ADMITTED}=true`]);
  }
  return served.length > 0 && databases.every(({ recoveredBy }) => recoveredBy === undefined);
}

async function requireWhole(cluster: Cluster, restored: PostgresCluster, options: AdmitOptions): Promise<void> {
  const subject = `the PostgreSQL cluster ${restored.name}`;
  const fault = await checkGeneration(cluster, restored, { isRequired: true });
  if (restored.ready === 0) throw new Error(`${subject} ${fault ?? 'is still being restored: wait until it is ready'}`);
  if (fault && !options.acceptShortRestore && !options.drill)
    throw new Error(
      `${subject} ${fault}. Restore it again, or add --accept-short-restore to go on without those writes. If the original still runs, add --drill`,
    );
}
