import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { Cluster } from '../kubectl.ts';
import { listFolder } from './bucket/folder.ts';
import { chooseBaseBackup, findFailedDefault } from './bucket/listing.ts';
import { findEarlyEnd } from './origin.ts';
import { hasFailed, readLog, readPods } from './pods.ts';
import { formerFolderOf, type Folder, type PostgresCluster } from './resources.ts';
import { findCause, findFailedBase } from './restore-log.ts';
import { primaryOf } from './server.ts';

const WITHIN_S = 20;
const MANUAL = 'docs/reference/backups.md#a-generation-that-is-not-whole';

/**
 * Checks a cluster that a deployment restores from the former generation's folder. Nothing is found once that folder is deleted.
 * @returns the end of a sentence about the cluster, if it does not start, or lacks a part of the folder, or cannot be checked.
 */
export async function checkGeneration(
  cluster: Cluster,
  restored: PostgresCluster,
  { isRequired = false } = {},
): Promise<string | undefined> {
  const folder = formerFolderOf(restored);
  if (!folder) return undefined;
  try {
    const fault = await (restored.primary
      ? compare(cluster, restored, folder)
      : findWhyNotStarted(cluster, restored.name, folder));
    return fault && `${fault}. See ${MANUAL}`;
  } catch (error) {
    // Not every user who may see the status may enter the pods.
    if (!isRequired && /\(Forbidden\)/.test(errorMessage(error))) return undefined;
    return `could not be compared with ${folder.serverName}, from which it was restored: ${errorMessage(error)}`;
  }
}

async function findWhyNotStarted(cluster: Cluster, name: string, { serverName }: Folder): Promise<string | undefined> {
  const pod = (await readPods(cluster, name)).find(hasFailed);
  if (!pod) return undefined;
  const log = await readLog(cluster, pod);
  const cure = findFailedBase(log) ? `; name an earlier one for ${serverName} in postgres.backups.baseBackups` : '';
  return `does not start from its backups: ${findCause(log)}${cure}`;
}

async function compare(cluster: Cluster, restored: PostgresCluster, folder: Folder): Promise<string | undefined> {
  const { name, spec, ready } = restored;
  if (ready === 0) return undefined;
  const listing = await listFolder(cluster, { name, folder }, { seconds: WITHIN_S });
  const failed = spec.bootstrap?.recovery?.recoveryTarget?.backupID ? undefined : findFailedDefault(listing);
  if (failed)
    return `was restored from the base backup ${failed}, which had failed; the last completed one is ${chooseBaseBackup(listing, undefined) ?? 'gone'}`;
  if (!listing.lastWal) return undefined;
  const primary = primaryOf(cluster, [restored], name);
  const early = await findEarlyEnd(primary, listing.lastWal, AbortSignal.timeout(WITHIN_S * 1_000));
  return early && `was not restored whole from ${folder.serverName}: ${early}`;
}
