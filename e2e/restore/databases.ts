import { selectAttribute } from '@tradewind/messages/stored-envelope.ts';
import type { Reach } from './reach.ts';

// No API route shows that a database was left unchanged, so these read-only queries go directly to PostgreSQL.

/** Counts the events of a store that were made after a time. */
export async function countEventsSince(reach: Reach, store: string, since: Date): Promise<number> {
  return (await reach.select(store, `select from events where ${selectAttribute('time')} > '${since.toISOString()}'`))
    .length;
}

/** Counts the events of these stores that were made before a time. */
export async function countEventsBefore(reach: Reach, stores: string[], before: Date): Promise<number> {
  const query = `select from events where ${selectAttribute('time')} < '${before.toISOString()}'`;
  return (await Promise.all(stores.map((store) => reach.select(store, query)))).flat().length;
}

/**
 * The SQL for a digest of each table. It leaves out lease and heartbeat times, which running processes keep renewing.
 */
const DIGESTS = `select name, (xpath('/row/digest/text()', query_to_xml(format($$
      select md5(coalesce(string_agg(r::text, '' order by r::text), '')) digest
        from (select to_jsonb(t) - 'expires_at' - 'beat_at' as r from %s t) as rows$$, name), false, true, '')))[1]::text as digest
  from (select format('%I.%I', schemaname, tablename) as name from pg_tables
    where schemaname not in ('pg_catalog', 'information_schema')) as tables`;

/** A digest of the rows of each table, by names such as `orders:public.events`. */
export type Digests = Map<string, string>;

export async function digestTables(reach: Reach): Promise<Digests> {
  const digests = reach.databases.map(async (database) =>
    (await reach.select(database, DIGESTS)).map(({ name, digest }) => [`${database}:${name}`, digest!] as const),
  );
  return new Map((await Promise.all(digests)).flat());
}

export function findChangedTables(before: Digests, after: Digests): string[] {
  return [...new Set([...before.keys(), ...after.keys()])].filter((table) => before.get(table) !== after.get(table));
}
