import { readdir } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import pg from 'pg';
import type { PostgresClient } from './client.ts';
import type { Connection } from './connection.ts';
import { StandardPool } from './pool.ts';
import { schemaOf } from './schema.ts';
import { advanceSequences } from './sequences.ts';
import { SharedPool } from './shared/pool.ts';
import { StandardClient } from './standard-client.ts';
import { SILENCE_LIMIT_MS } from './standard.ts';

export interface Migrations {
  url: string;
  /** The folder with the SQL files, which run in the order of their names. */
  folder: URL;
  /** The table that records which migrations have run. */
  table: string;
  /** The schemas that the files create, as in `PostgresClientOptions`. */
  schemas?: readonly string[];
}

/** Where the migrations of a folder are recorded. */
interface History extends Pick<Migrations, 'folder' | 'table'> {
  schema: string;
}

/** The session may be idle while it holds no lock, since a starved process takes long to load the library. */
const SETTINGS = { synchronous_commit: 'on', idle_session_timeout: '0' };
/**
 * In a database that others use too, a migration must not change the database's settings, which `tradewind.guest` tells it.
 */
const AS_A_GUEST = { 'tradewind.guest': 'on' };

/**
 * Selects the first schema of the `search_path`, unless that has tables and `public` has the table of migrations, as 0.3.0
 * and earlier left it.
 */
const SCHEMA_OF_TABLE = `
  select case
    when to_regclass(format('%I.%I', current_schema(), $1::text)) is null and to_regclass(format('public.%I', $1::text)) is not null
      and exists (select from pg_tables where schemaname = current_schema())
    then 'public' else current_schema() end as schema
  where current_schema() is not null`;

const silent = { info: () => undefined, warn: () => undefined, error: () => undefined };

/**
 * Runs the migrations that are missing. Processes that start at the same time wait for each other. The library gets our
 * own connection, because it would return before its own is closed, and an error on that would then end the process.
 * @throws the driver's error
 */
export async function migrate({ url, folder, table, schemas }: Migrations): Promise<void> {
  const own = schemaOf(url);
  if (own !== undefined && (await isUpToDateByPool(url, { schema: own, table, folder }))) return;
  const dbClient = new StandardClient({ url, queryTimeoutMs: 0, schemas });
  try {
    await dbClient.openSession(own === undefined ? SETTINGS : { ...SETTINGS, ...AS_A_GUEST });
    // The migrations of a port may convert times, which must go by the zone that its other statements have.
    await dbClient.query('reset timezone');
    const migrationsSchema = own ?? (await findSchemaOfTable(dbClient, table, schemas));
    if (await isUpToDate(dbClient, { schema: migrationsSchema, table, folder })) return;
    // The library is slow to load, and Jest cannot load it for a user's test that only imports a view.
    const { runner } = await import('node-pg-migrate');
    // A process that hangs between two statements loses the lock that all starting processes wait for.
    await dbClient.query(`set idle_session_timeout = ${SILENCE_LIMIT_MS}`);
    await runner({
      dbClient,
      migrationsSchema,
      createMigrationsSchema: own !== undefined && !(await hasSchema(dbClient)),
      dir: fileURLToPath(folder),
      migrationsTable: table,
      direction: 'up',
      advisoryLockMode: 'wait',
      logger: silent,
    });
  } finally {
    await dbClient.end();
  }
}

/** Finds the schema for the table of migrations, which belongs beside the tables that they create. */
async function findSchemaOfTable(
  client: PostgresClient,
  table: string,
  schemas: Migrations['schemas'],
): Promise<string> {
  // Migrations that name their schemas make the same tables for every `search_path`.
  if (schemas) return 'public';
  return (await client.query<{ schema: string }>(SCHEMA_OF_TABLE, [table])).rows[0]?.schema ?? 'public';
}

async function hasSchema(client: PostgresClient): Promise<boolean> {
  return (await client.query('select where current_schema() is not null')).rowCount === 1;
}

/** Asks the process's shared pool, if it has one: opening a connection costs more than all the rest of the check. */
async function isUpToDateByPool(url: string, history: History): Promise<boolean> {
  if (!SharedPool.of(url)) return false;
  const pool = new StandardPool({ url, connections: 1, settings: {}, queryTimeoutMs: 30_000 });
  // A session of its own may succeed where the pool has not, as during a pause, and otherwise reports the error.
  return pool.withConnection((connection) => isUpToDate(connection, history)).catch(() => false);
}

/** Whether all files have run, in their order. */
async function isUpToDate(connection: Connection, { schema, table, folder }: History): Promise<boolean> {
  const name = [schema, table].map((part) => pg.escapeIdentifier(part)).join('.');
  const found = await connection.query({ text: 'select where to_regclass($1) is not null', values: [name] });
  if (found.rowCount !== 1) return false;
  // The table numbers its rows. After a move that copied no sequences, the next row would collide.
  await advanceSequences(connection, [{ table: name, column: 'id' }]);
  const { rows } = await connection.query<{ name: string }>(`select name from ${name} order by run_on, id`);
  return (await readdir(folder)).sort().every((file, at) => file === `${rows[at]?.name}.sql`);
}
