import { readdir } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import pg from 'pg';
import type { PostgresClient } from './client.ts';
import type { Connection } from './connection.ts';
import { createSchema } from './create-schema.ts';
import { awaitOpenTransactions, guardTables, installFence, listUnguarded, readFormat } from './fence.ts';
import { StandardPool } from './pool.ts';
import { renameSchemas, schemaOf } from './schema.ts';
import { advanceSequences } from './sequences.ts';
import { SharedPool } from './shared/pool.ts';
import { StandardClient } from './standard-client.ts';
import { FORMAT, SILENCE_LIMIT_MS } from './standard.ts';

export interface Migrations {
  url: string;
  /** The folder with the SQL files, which run in the order of their names. */
  folder: URL;
  /** The table that records which migrations have run. */
  table: string;
  /** The schemas that the files create, as in `PostgresClientOptions`. */
  schemas?: readonly string[];
  /**
   * Only for Tradewind's own adapters: the tables that its fence guards. A file named `*.fenced.sql`, and those after
   * it, run only once the fence is up. So a later file that only adds may be named to sort before one that has run.
   */
  guarded?: readonly string[];
}

/** Where the migrations of a folder are recorded. */
interface History extends Pick<Migrations, 'folder' | 'table' | 'guarded'> {
  schema: string;
}

/** The session may be idle while it holds no lock, since a starved process takes long to load the library. */
const SETTINGS = { synchronous_commit: 'on', idle_session_timeout: '0' };
/**
 * In a database that others use too, a migration must not change the database's settings, which `tradewind.guest` tells it.
 */
const AS_A_GUEST = { 'tradewind.guest': 'on' };

/**
 * Selects the first schema of the `search_path`, unless that has tables and `public` has the table of migrations, as the
 * databases of the first formats do.
 */
const SCHEMA_OF_TABLE = `
  select case
    when to_regclass(format('%I.%I', current_schema(), $1::text)) is null and to_regclass(format('public.%I', $1::text)) is not null
      and exists (select from pg_tables where schemaname = current_schema())
    then 'public' else current_schema() end as schema
  where current_schema() is not null`;

const FENCED = '.fenced.sql';

const silent = { info: () => undefined, warn: () => undefined, error: () => undefined };

/**
 * Runs the migrations that are missing. Processes that start at the same time wait for each other. The library gets our
 * own connection, because it would return before its own is closed, and an error on that would then end the process.
 * @throws the driver's error
 */
export async function migrate({ url, schemas, guarded, ...files }: Migrations): Promise<void> {
  const own = schemaOf(url);
  const history = { ...files, ...(guarded && { guarded: guarded.map(renameSchemas(url, schemas)) }) };
  if (own !== undefined && (await isUpToDateByPool(url, { ...history, schema: own }))) return;
  const client = new StandardClient({ url, queryTimeoutMs: 0, schemas });
  try {
    await client.openSession(own === undefined ? SETTINGS : { ...SETTINGS, ...AS_A_GUEST });
    // The migrations of a port may convert times, which must go by the zone that its other statements have.
    await client.query('reset timezone');
    const found = { ...history, schema: own ?? (await findSchemaOfTable(client, files.table, schemas)) };
    if (await isUpToDate(client, found)) return;
    if (own !== undefined) await createSchema(client, own);
    await (guarded ? runWithFence(client, found) : run(client, found));
  } finally {
    await client.end();
  }
}

/** Runs the files that only add, and guards the tables. The other files follow if the fence is up. */
async function runWithFence(client: PostgresClient, history: History): Promise<void> {
  const { guarded = [] } = history;
  await installFence(client);
  const behindFence = fromFenced(await listPending(client, history));
  await run(client, history, behindFence);
  await guardTables(client, guarded);
  if (behindFence.length === 0 || (await readFormat(client)) < FORMAT) return;
  // A transaction of an earlier release may have passed the fence just before it went up.
  await awaitOpenTransactions(client);
  await run(client, history);
  await guardTables(client, guarded);
}

async function run(
  dbClient: PostgresClient,
  { schema, table, folder, guarded }: History,
  leftOut: string[] = [],
): Promise<void> {
  // The library is slow to load, and Jest cannot load it for a user's test that only imports a view.
  const { runner } = await import('node-pg-migrate');
  // A process that hangs between two statements loses the lock that all starting processes wait for.
  await dbClient.query(`set idle_session_timeout = ${SILENCE_LIMIT_MS}`);
  await runner({
    dbClient,
    migrationsSchema: schema,
    dir: fileURLToPath(folder),
    ignorePattern: `(${['\\..*', ...leftOut].join('|')})`,
    migrationsTable: table,
    direction: 'up',
    checkOrder: !guarded,
    advisoryLockMode: 'wait',
    logger: silent,
  });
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

/** Asks the process's shared pool, if it has one: opening a connection costs more than all the rest of the check. */
async function isUpToDateByPool(url: string, history: History): Promise<boolean> {
  if (!SharedPool.of(url)) return false;
  const pool = new StandardPool({ url, connections: 1, settings: {}, queryTimeoutMs: 30_000 });
  // A session of its own may succeed where the pool has not, as during a pause, and otherwise reports the error.
  return pool.withConnection((connection) => isUpToDate(connection, history)).catch(() => false);
}

/** Whether all files that may run have run, and all tables are guarded. */
async function isUpToDate(connection: Connection, history: History): Promise<boolean> {
  const [pending, { guarded }] = [await listPending(connection, history), history];
  if (!guarded) return pending.length === 0;
  const waitsForFence = async () => pending[0]?.endsWith(FENCED) && (await readFormat(connection)) < FORMAT;
  return (
    (pending.length === 0 || Boolean(await waitsForFence())) && (await listUnguarded(connection, guarded)).length === 0
  );
}

/** Lists the files that have not run. Where their order is checked, it lists all from the first one that is out of place. */
async function listPending(connection: Connection, { schema, table, folder, guarded }: History): Promise<string[]> {
  const files = (await readdir(folder)).sort();
  const name = [schema, table].map((part) => pg.escapeIdentifier(part)).join('.');
  const found = await connection.query({ text: 'select where to_regclass($1) is not null', values: [name] });
  if (found.rowCount !== 1) return files;
  // The table numbers its rows. After a move that copied no sequences, the next row would collide.
  await advanceSequences(connection, [{ table: name, column: 'id' }]);
  const { rows } = await connection.query<{ name: string }>(`select name from ${name} order by run_on, id`);
  if (guarded) return files.filter((file) => !rows.some((row) => `${row.name}.sql` === file));
  return from(files, (file, at) => file !== `${rows[at]?.name}.sql`);
}

function fromFenced(files: string[]): string[] {
  return from(files, (file) => file.endsWith(FENCED));
}

function from(files: string[], isFirst: (file: string, at: number) => boolean): string[] {
  const first = files.findIndex(isFirst);
  return first < 0 ? [] : files.slice(first);
}
