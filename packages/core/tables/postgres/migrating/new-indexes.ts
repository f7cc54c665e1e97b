import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { namesIn, type Statement } from '../sql-text.ts';

/** Lists the indexes of the tables that `$1` names, themselves or by an index, apart from those that somebody is building. */
const INDEXES = `
  with named as (select c.oid from pg_class c join pg_namespace n on n.oid = relnamespace
    where relname = any($1) and (pg_table_is_visible(c.oid) or nspname = any($1)))
  select (pg_identify_object(x.tableoid, x.oid, 0)).identity as sql, indisvalid as "isValid"
  from pg_index join pg_class x on x.oid = indexrelid
  where x.relkind = 'i' and indrelid in (table named union select indrelid from pg_index where indexrelid in (table named))
    and not exists (select from pg_stat_progress_create_index where index_relid = x.oid)`;

/**
 * Prepares for a statement that builds an index concurrently. A build that is broken off leaves an invalid index, which
 * `if not exists` would take for done. So this drops those of the statement's table.
 * @returns the function that drops what the statement has built
 */
export async function watchNewIndexes(connection: Connection, statement: Statement): Promise<() => Promise<void>> {
  const names = /^(create (unique )?index|reindex) /.test(statement.words) ? [...namesIn(statement.text)] : [];
  const list = async () =>
    (await connection.query<{ sql: string; isValid: boolean }>({ text: INDEXES, values: [names] })).rows;
  const kept = (await list()).filter(({ isValid }) => isValid).map(({ sql }) => sql);
  const dropOthers = async () => {
    for (const { sql } of await list())
      if (!kept.includes(sql)) await connection.query(`drop index concurrently ${sql}`);
  };
  await dropOthers();
  return dropOthers;
}
