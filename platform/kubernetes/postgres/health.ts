import { kubectl, type Cluster } from '../kubectl.ts';
import type { PostgresCluster } from './resources.ts';
import { runSql, serverInPod } from './server.ts';

const ANSWERS_WITHIN_MS = 10_000;
const ARCHIVE_WAIT = `
  select coalesce(extract(epoch from now() - min(modification))::int, 0)
    from pg_ls_archive_statusdir() where name like '%.ready';`;

interface Pod {
  metadata: { deletionTimestamp?: string };
  status: { conditions?: { type: string; status: string }[] };
}

/** What the status of a Cluster does not tell. A field is undefined if it cannot be read, as for a user without the right. */
export interface PrimaryHealth {
  hasPrimary?: boolean | undefined;
  /** How long the oldest WAL file has waited for the bucket. A bucket that hangs causes no failure. */
  archiveWaitSeconds?: number | undefined;
}

export async function readPrimaryHealth(
  cluster: Cluster,
  { primary, archive }: PostgresCluster,
): Promise<PrimaryHealth> {
  if (!primary) return { hasPrimary: false };
  const hasPrimary = await isServing(cluster, primary).catch(() => undefined);
  if (!hasPrimary || !archive) return { hasPrimary };
  const waited = runSql(serverInPod(cluster, primary), ARCHIVE_WAIT, {}, AbortSignal.timeout(ANSWERS_WITHIN_MS));
  return { hasPrimary, archiveWaitSeconds: await waited.then(Number, () => undefined) };
}

async function isServing(cluster: Cluster, pod: string): Promise<boolean> {
  const found = await kubectl(cluster, ['get', 'pod', pod, '--ignore-not-found', '--output=json']);
  if (found === '') return false;
  const {
    metadata,
    status: { conditions = [] },
  } = JSON.parse(found) as Pod;
  return !metadata.deletionTimestamp && conditions.some(({ type, status }) => type === 'Ready' && status === 'True');
}
