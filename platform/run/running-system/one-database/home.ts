import { readSystemIdentifier } from '@tradewind/event-store/postgres/identify.ts';
import { withConnection } from '@tradewind/host/postgres/with-connection.ts';
import { migratePlatform } from './served-system.ts';

/** What tells a database from its copies. A failover, and a copy of the server's files, keep all of it. */
export interface Home {
  /** The OIDs of the database and of the table `platform`. */
  objects: string;
  /** The server's system identifier, unless the server hides it. */
  server?: string | undefined;
  /** The major version of PostgreSQL. */
  version: number;
}

const GENERATION = `nullif(current_setting('tradewind.generation', true), '')::int`;

/**
 * An SQL condition: the database is in a cluster that a deployment has restored, and `tradewind recover` has not yet checked
 * that. The chart gives each cluster its generation as a setting. A backup of an earlier release lacks the column.
 */
export const AWAITS_ADMISSION = `${GENERATION} is not null and (select (to_jsonb(platform) ->> 'generation')::int from platform) <> ${GENERATION}`;

const READ = `
  select to_jsonb(platform) -> 'home' as noted, to_jsonb(platform) ? 'home' as "isMigrated",
    concat_ws('/', (select oid from pg_database where datname = current_database()), tableoid) as objects,
    current_setting('server_version_num')::int / 10000 as version
  from platform`;
const NOTE = `
  update platform set home = $1, generation = coalesce(generation, ${GENERATION})
  where (home::text, generation) is distinct from ($1::json::text, coalesce(generation, ${GENERATION}))`;

/**
 * Whether a database is a copy of the one that was noted. Two restores of one dump can get the same OIDs, so the server counts
 * too, unless its version has changed: `pg_upgrade` makes a new server, and keeps the OIDs.
 */
export function isCopy(noted: Home, found: Home): boolean {
  if (noted.objects !== found.objects) return true;
  return noted.version === found.version && Boolean(noted.server && found.server) && noted.server !== found.server;
}

/**
 * Notes the database as the system's home.
 * @param url leads to the platform's schema.
 * @param onCopy runs first if the database is a copy of the former home. If it fails, the next call finds the copy again.
 */
export function settleIn(url: string, onCopy: () => Promise<void>): Promise<void> {
  return withConnection(url, async (connection) => {
    const { rows } = await connection.query<Home & { noted: Home | null; isMigrated: boolean }>(READ);
    if (!rows[0]) return;
    const { noted, isMigrated, ...seen } = rows[0];
    const found = { ...seen, server: await readSystemIdentifier(connection) };
    if (!isMigrated) await migratePlatform(url);
    if (noted && isCopy(noted, found)) await onCopy();
    await connection.query({ text: NOTE, values: [JSON.stringify(found)] });
  });
}
