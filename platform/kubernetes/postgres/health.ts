import { kubectl, type Cluster } from '../kubectl.ts';
import { listFolder } from './bucket/folder.ts';
import type { Listing } from './bucket/listing.ts';
import { checkGeneration } from './generation.ts';
import { findLeftovers, type Leftovers } from './leftovers.ts';
import { isReady, type Pod } from './pods.ts';
import type { PostgresCluster } from './resources.ts';
import { runSql, serverInPod } from './server.ts';

const ANSWERS_WITHIN_MS = 10_000;
const LISTED_WITHIN_S = 20;
const ARCHIVE_WAIT = `
  select coalesce(extract(epoch from now() - min(modification))::int, 0)
    from pg_ls_archive_statusdir() where name like '%.ready';`;

/** What the status of a Cluster does not tell. A field is undefined if it cannot be read, as for a user without the right. */
export interface Health {
  hasPrimary?: boolean | undefined;
  /** How long the oldest WAL file has waited for the bucket. A bucket that hangs causes no failure. */
  archiveWaitSeconds?: number | undefined;
  /** What the cluster's folder in the bucket holds. */
  listing?: Listing | undefined;
  /** What is wrong with the cluster's restore from the former generation, as the end of a sentence about the cluster. */
  restoreFault?: string | undefined;
  leftovers?: Leftovers;
}

export async function readHealth(cluster: Cluster, postgres: PostgresCluster): Promise<Health> {
  const { name, archive } = postgres;
  const [primary, listing, restoreFault, leftovers] = await Promise.all([
    readPrimaryHealth(cluster, postgres),
    archive &&
      listFolder(cluster, { name, folder: archive.parameters }, { seconds: LISTED_WITHIN_S }).catch(() => undefined),
    checkGeneration(cluster, postgres),
    findLeftovers(cluster, postgres),
  ]);
  return { ...primary, listing, restoreFault, leftovers };
}

async function readPrimaryHealth(cluster: Cluster, { primary, archive }: PostgresCluster): Promise<Health> {
  if (!primary) return { hasPrimary: false };
  const hasPrimary = await isServing(cluster, primary).catch(() => undefined);
  if (!hasPrimary || !archive) return { hasPrimary };
  const waited = runSql(serverInPod(cluster, primary), ARCHIVE_WAIT, {}, AbortSignal.timeout(ANSWERS_WITHIN_MS));
  return { hasPrimary, archiveWaitSeconds: await waited.then(Number, () => undefined) };
}

async function isServing(cluster: Cluster, pod: string): Promise<boolean> {
  const found = await kubectl(cluster, ['get', 'pod', pod, '--ignore-not-found', '--output=json']);
  return found !== '' && isReady(JSON.parse(found) as Pod);
}
