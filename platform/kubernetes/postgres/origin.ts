import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { Cluster } from '../kubectl.ts';
import { listFolder, type Place } from './bucket/folder.ts';
import { chooseBaseBackup, hasReplayed } from './bucket/listing.ts';
import { foldersOf, type Origin } from './plan.ts';
import type { PostgresCluster } from './resources.ts';
import { runSql, type Server } from './server.ts';
import type { Work } from './work.ts';

const LISTED_WITHIN_S = 120;
const TIMELINES = `
  select setting || '|' || coalesce(pg_read_file('pg_wal/' || left(pg_walfile_name(pg_current_wal_lsn()), 8) || '.history', true), '')
    from pg_settings where name = 'wal_segment_size';`;

/** The error for backups from which PostgreSQL does not start. */
export class Unrestorable extends Error {}

/** Chooses the completed base backup from which a restore starts. If the bucket cannot be listed, the plugin chooses. @throws Unrestorable */
export async function findOrigin(
  cluster: Cluster,
  { source, to }: { source: PostgresCluster; to: Date | undefined },
  { signal, say, show }: Work,
): Promise<Origin> {
  show(`Listing the backups of ${source.name}`);
  for (const folder of foldersOf(source, to)) {
    try {
      const listing = await listFolder(cluster, { name: source.name, folder }, { seconds: LISTED_WITHIN_S, signal });
      const baseBackup = chooseBaseBackup(listing, to);
      if (baseBackup) return { folder, baseBackup, lastWal: listing.lastWal };
    } catch (error) {
      signal.throwIfAborted();
      say(`The backups of ${source.name} cannot be listed, so the plugin chooses one: ${errorMessage(error)}.`);
      return { folder };
    }
  }
  const cure = to ? ` before ${to.toISOString()}: choose a later time` : ': run `tradewind backup`';
  throw new Unrestorable(`the cluster ${source.name} has no completed base backup${cure}`);
}

/** Returns a folder's last WAL file, or nothing while the folder cannot be listed. */
export async function findLastWal(cluster: Cluster, place: Place, signal: AbortSignal): Promise<string | undefined> {
  const listing = await listFolder(cluster, place, { seconds: LISTED_WITHIN_S, signal }).catch(() => undefined);
  return listing?.lastWal;
}

/** Says in a line if a restored server has left an archive before its last WAL file. @throws Error in one line */
export async function findEarlyEnd(server: Server, lastWal: string, signal?: AbortSignal): Promise<string | undefined> {
  const [bytes, history = ''] = (await runSql(server, TIMELINES, {}, signal)).split(/\|(.*)/s);
  if (hasReplayed(lastWal, { history, walFileBytes: Number(bytes) })) return undefined;
  return `the replay stopped before ${lastWal}, the archive's last WAL file, so later writes are missing`;
}
