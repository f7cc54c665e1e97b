import { readFileSync } from 'node:fs';
import path from 'node:path';
import { sql } from '../../test/harness/database.ts';

/** A PostgreSQL server's cumulative activity. Counts of rows are up to a second old; the others are exact. */
export interface DatabaseActivity {
  /** Transactions that have written. */
  commits: number;
  walKilobytes: number;
  /** The activity of each table, keyed by database, schema and name. */
  tables: Map<string, TableActivity>;
}

export interface TableActivity {
  inserted: number;
  updated: number;
  deleted: number;
  read: number;
  /** The size on disk, with indexes. */
  kilobytes: number;
}

const SERVER = `
  select pg_snapshot_xmax(pg_current_snapshot())::text::float8 as commits,
    (pg_current_wal_insert_lsn() - '0/0')::float8 / 1024 as "walKilobytes",
    array(select datname::text from pg_database where not datistemplate and datname <> 'postgres') as databases`;

const TABLES = `
  select current_database() || ' ' || schemaname || '.' || relname as name,
    n_tup_ins::float8 as inserted, n_tup_upd::float8 as updated, n_tup_del::float8 as deleted,
    (coalesce(idx_tup_fetch, 0) + coalesce(seq_tup_read, 0))::float8 as read,
    pg_total_relation_size(relid)::float8 / 1024 as kilobytes
  from pg_stat_user_tables`;

const STATEMENTS = `
  select coalesce(sum(calls), 0)::float8 as statements from pg_stat_statements join pg_database d on d.oid = dbid
  where datname <> 'postgres' and query !~* '^(select where concat|set transaction_isolation|begin|commit)|pg_stat_user_tables'`;

/** Asks the PostgreSQL of a measured program. Peers and releases keep theirs in the same place of their data folder. */
export async function readActivity(data: string): Promise<DatabaseActivity> {
  const [server] = await query<{ commits: number; walKilobytes: number; databases: string[] }>(
    data,
    'postgres',
    SERVER,
  );
  if (!server) throw new Error(`The PostgreSQL in ${data} did not answer.`);
  const tables = await Promise.all(
    server.databases.map((database) => query<TableActivity & { name: string }>(data, database, TABLES)),
  );
  return { ...server, tables: new Map(tables.flat().map(({ name, ...table }) => [name, table])) };
}

/**
 * Counts the statements that the program's databases have run, without `begin`, `commit` and the preface that sets a
 * transaction's schema. Returns NaN unless the server has loaded pg_stat_statements.
 */
export async function countStatements(data: string): Promise<number> {
  const [loaded] = await query(data, 'postgres', `select from pg_settings where name = 'pg_stat_statements.max'`);
  if (!loaded) return NaN;
  await query(data, 'postgres', 'create extension if not exists pg_stat_statements');
  const [row] = await query<{ statements: number }>(data, 'postgres', STATEMENTS);
  return row?.statements ?? NaN;
}

/** Returns the activity between two readings, divided by a number of orders. */
export function activityPerOrder(before: DatabaseActivity, after: DatabaseActivity, orders: number): DatabaseActivity {
  const ofTable = (name: string, table: TableActivity): TableActivity => {
    const of = (count: keyof TableActivity) => (table[count] - (before.tables.get(name)?.[count] ?? 0)) / orders;
    return {
      inserted: of('inserted'),
      updated: of('updated'),
      deleted: of('deleted'),
      read: of('read'),
      kilobytes: of('kilobytes'),
    };
  };
  return {
    commits: (after.commits - before.commits) / orders,
    walKilobytes: (after.walKilobytes - before.walKilobytes) / orders,
    tables: new Map([...after.tables].map(([name, table]) => [name, ofTable(name, table)])),
  };
}

export function rowsWritten({ inserted, updated, deleted }: TableActivity): number {
  return inserted + updated + deleted;
}

function query<Row extends object>(data: string, database: string, text: string): Promise<Row[]> {
  const folder = path.join(data, 'postgres');
  const [, , , port, , address] = readFileSync(path.join(folder, 'postmaster.pid'), 'utf8').split('\n');
  return sql(`postgres://tradewind@localhost:${port}/${database}?host=${address || folder}`, text);
}
