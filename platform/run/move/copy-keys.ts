import { isFolder, openKeyStore } from '@tradewind/core/privacy/keys/open.ts';
import type { KeyStore } from '@tradewind/core/privacy/keys/port.ts';
import { Session } from './session.ts';
import { writtenSince } from './tables/bookmarks.ts';

interface Row {
  subject: string;
  secrets: string[];
  by: string | null;
  at: Date | null;
}

const PAGE = 1_000;

/**
 * Copies the personal keys and erasures of the old database into a key store.
 * @param since what the last call returned; without it, all are copied. A store skips those that it has.
 */
export function copyKeys(source: Session, table: string, store: KeyStore, since?: string): Promise<string> {
  return source.transaction(async () => {
    const { next } = await source.row<{ next: string }>('select pg_snapshot_xmin(pg_current_snapshot())::text as next');
    await source.run(`
      declare keys no scroll cursor for select subject, secrets, erased_by as by, erased_at as at from ${table}
      where ${since === undefined ? 'true' : writtenSince(since)}`);
    for (let rows; (rows = await source.rows<Row>(`fetch ${PAGE} from keys`)).length > 0;) {
      await store.erase(
        rows.flatMap(({ subject, by, at }) => (at ? { subject, by: by ?? '', at: at.toISOString() } : [])),
      );
      await store.add(rows.flatMap(({ subject, secrets }) => secrets.map((secret) => ({ subject, secret }))));
    }
    return next;
  });
}

/** Whether a key store has any key or erasure. A database is not opened as a store, since that would create its table. */
export async function hasKeys(url: string): Promise<boolean> {
  if (isFolder(url)) {
    const store = await openKeyStore(url);
    for await (const keys of store.all()) if (keys.length > 0) return true;
    return (await store.countErasures()) > 0;
  }
  const session = await Session.open(url, 'read');
  try {
    const exists = (await session.rows(`select where to_regclass('personal_key_ids') is not null`)).length > 0;
    return exists && (await session.rows('select from personal_key_ids limit 1')).length > 0;
  } finally {
    await session.close();
  }
}
