import type { WatchConnections } from '@tradewind/chassis/connections.ts';
import type { KeyIds, KeyStore } from './port.ts';
import { openPostgresKeyStore, postgresKeyIds } from './postgres/store.ts';
import { withBatches } from './system/batched.ts';
import { folderKeyStore } from './system/folder.ts';

/** Opens the key store at a `file:` or a `postgres:` URL. @throws CodedError `keys-unavailable` */
export async function openKeyStore(url: string, watch?: WatchConnections): Promise<KeyStore> {
  return withBatches(isFolder(url) ? folderKeyStore(new URL(url)) : await openPostgresKeyStore(url, watch));
}

/** Opens the ids of the keys at such a URL. Nothing is written, and nothing needs closing. */
export function keyIdsAt(url: string): KeyIds {
  return isFolder(url) ? folderKeyStore(new URL(url)) : postgresKeyIds(url);
}

export function isFolder(url: string): boolean {
  return url.startsWith('file:');
}
