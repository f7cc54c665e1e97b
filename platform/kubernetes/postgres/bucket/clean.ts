import { kubectl, type Cluster } from '../../kubectl.ts';
import { OBJECT_STORES, readClusters, type Folder } from '../resources.ts';
import type { Work } from '../work.ts';
import { deleteBackups, listFolder, type Place } from './folder.ts';
import { listFailed } from './listing.ts';

const WITHIN_S = 600;

/**
 * Deletes a cluster's failed base backups, which retention passes over, and ends the alert about them.
 * @returns the ids of the deleted backups.
 * @throws Error in one line
 */
export async function deleteFailedBackups(
  cluster: Cluster,
  place: Place,
  { signal, say, show }: Work,
): Promise<string[]> {
  const { name, folder } = place;
  // This is read before the listing, so that a later failure keeps its alert.
  const failedAt = (await readClusters(cluster)).find((each) => each.name === name)?.archive?.failedAt;
  const timeout = { seconds: WITHIN_S, signal };
  show(`Looking for failed base backups of ${name}`);
  const failed = listFailed(await listFolder(cluster, place, timeout));
  if (failed.length > 0 && (await deleteBackups(cluster, place, timeout, failed)).hasLeftParts)
    say(`Warning: the bucket's user may not list or abort uploads. Abort the unfinished ones of ${name} yourself.`);
  if (failedAt) await forgetFailure(cluster, folder, failedAt);
  return failed;
}

/** The plugin never clears the time of its last failure, from which the alert's metric comes. */
async function forgetFailure(cluster: Cluster, folder: Folder, failedAt: string): Promise<void> {
  const path = `/status/serverRecoveryWindow/${folder.serverName}/lastFailedBackupTime`;
  const patch = [
    { op: 'test', path, value: failedAt },
    { op: 'remove', path },
  ];
  await kubectl(cluster, [
    ...['patch', OBJECT_STORES, folder.barmanObjectName, '--subresource=status', '--type=json'],
    `--patch=${JSON.stringify(patch)}`,
  ]);
}
