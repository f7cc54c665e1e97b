import { scenes as onOwnPod } from '../own-system/scenes.ts';
import { failBackup, stopReplay } from './bucket-faults.ts';
import { deletePrimary, drainPrimary, killPrimary } from './failover.ts';
import { addRelease, sealNames, serve } from './forms.ts';
import { moveFromPod, moveToOwnCluster } from './moves.ts';
import { dropTables, loseVolumes, rehearse, restoreAll } from './restores.ts';

/** Any of these can be left out, but those that are played must keep this order. */
export const scenes: typeof onOwnPod = {
  moved: moveFromPod,
  'primary-killed': killPrimary,
  'primary-deleted': deletePrimary,
  'node-drained': drainPrimary,
  'tables-dropped': dropTables,
  'all-restored': restoreAll,
  'service-added': onOwnPod['service-added']!,
  'password-changed': onOwnPod['password-changed']!,
  'own-release': addRelease,
  'names-sealed': sealNames,
  rehearsed: rehearse,
  'backup-failed': failBackup,
  'replay-stopped': stopReplay,
  'volumes-lost': loseVolumes,
  'own-cluster': moveToOwnCluster,
  serve,
};
