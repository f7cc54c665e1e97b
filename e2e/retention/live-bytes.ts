import { schemaOf } from '@tradewind/chassis/postgres/schema.ts';
import { allRows, standardSnapshot } from '@tradewind/upkeep/ledger/postgres/snapshot.ts';

/** An index entry has a header and a pointer, and the pages of an index with random keys are about 70 % full. */
const TABLES = `
  select nspname || '.' || relname as name, c.oid::regclass::text as sql,
    (select coalesce(string_agg(format('(12 + %s) / 0.7', (
       select string_agg(format('coalesce(pg_column_size(t.%I), 0)', attname), ' + ') from pg_attribute where attrelid = c.oid and attnum = any (indkey))), ' + '), '0')
     from pg_index join pg_class i on i.oid = indexrelid join pg_am on pg_am.oid = i.relam
     where indrelid = c.oid and amname = 'btree' and indexprs is null) as indexes
  from pg_class c join pg_namespace n on n.oid = relnamespace
  where relkind = 'r' and not relrowsecurity and has_table_privilege(c.oid, 'select') and has_schema_privilege(n.oid, 'usage')
    and coalesce(split_part(nspname, '__', 1) = $1, nspname !~ '^(pg_|information_schema$)')`;

export type Bytes = Record<string, number>;

/**
 * Sums the bytes of live rows and of their index entries, by table. The files would also count dead rows and free room.
 * @param lasting matches the streams of open aggregates and the generations of their views, which are counted as `open`.
 */
export async function measureLiveBytes(urls: string[], lasting: string): Promise<Bytes> {
  const bytes: Bytes = {};
  for (const url of urls) {
    const sums = standardSnapshot(url, async function* (from) {
      for (const { name, sql, indexes } of await allRows<Record<'name' | 'sql' | 'indexes', string>>(from, TABLES, [
        schemaOf(url) ?? null,
      ])) {
        const table = name.replace(/^.*__|^(public|tradewind_\w+)\./, '');
        const owner = /events|snapshots|streams/.test(table)
          ? 'stream'
          : /views\.(rows|terms)/.test(table)
            ? 'generation'
            : "''";
        const query = `select case when ${owner} ~ $1 then 'open' else $2 end as kind, sum(4 + pg_column_size(t.*) + ${indexes})::float8 as sum from ${sql} t group by 1`;
        yield* await allRows<{ kind: string; sum: number }>(from, query, [lasting, table]);
      }
    });
    for await (const { kind, sum } of sums) bytes[kind] = (bytes[kind] ?? 0) + sum;
  }
  return bytes;
}

/** Returns the growth without that of open aggregates, for each of so many things, and names the tables that have a byte of it. */
export function growthOf(before: Bytes, after: Bytes, things = 1): { total: number; byTable: string } {
  const grown = Object.entries(after).map(([table, sum]) => [table, (sum - (before[table] ?? 0)) / things] as const);
  return {
    total: Math.round(grown.reduce((sum, [table, each]) => (table === 'open' ? sum : sum + each), 0)),
    byTable: grown
      .filter(([, each]) => each >= 1)
      .sort((a, b) => b[1] - a[1])
      .map(([table, each]) => `${table} ${Math.round(each)}`)
      .join(', '),
  };
}

/** Returns the first column of a query's first row, as a number. */
export async function askNumber(url: string, query: string): Promise<number> {
  for await (const row of standardSnapshot(url, (from) => from.rows(query))) return Number(Object.values(row)[0]);
  return 0;
}
