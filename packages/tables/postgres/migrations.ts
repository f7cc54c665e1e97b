import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { crc32 } from 'node:zlib';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import type { TablesDefinition } from '../definition.ts';
import { tableErrors } from '../errors.ts';
import { toTablesError } from './held-connection.ts';

export type Migration = [name: string, sql: string];

/** Some tools keep the way back in a file beside a migration, and others below such a line in it. */
const DOWN = { file: /(^|[/._-])down\.sql$/i, section: /^\s*--\s*(down migration|migrate:down|\+goose down)[^]*/im };

/**
 * Reads the user's migrations in their order, in which 2 comes before 10. It takes the folders of Drizzle Kit and Prisma
 * as they are. Both write `"public".` for a name that has no schema, so that stands for the schema of the tables.
 * @throws CodedError `tables-refused`
 */
export function readMigrations(definition: TablesDefinition, schema: string): Migration[] {
  const folder = folderOf(definition);
  const all: Migration[] = folder === undefined ? Object.entries(definition.migrations ?? {}) : readFolder(folder);
  return all
    .sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }))
    .map(([name, sql]) => [name, sql.replace(DOWN.section, '').replaceAll('"public".', `"${schema}".`)]);
}

/** Lists the folder of the migrations and all that is in it, for a watcher. */
export function pathsOfMigrations(definition: TablesDefinition): string[] {
  const folder = folderOf(definition);
  return folder === undefined ? [] : ['.', ...listFolder(folder)].map((name) => path.join(folder, name));
}

function folderOf({ migrations = {} }: TablesDefinition): string | undefined {
  return 'protocol' in migrations ? fileURLToPath(String(migrations.href)) : undefined;
}

function listFolder(folder: string): string[] {
  const all = existsSync(folder + path.sep) ? readdirSync(folder, { recursive: true, encoding: 'utf8' }) : [];
  return all.filter((name) => !/(^|\/)\./.test(name));
}

function readFolder(folder: string): Migration[] {
  const files = listFolder(folder).filter((name) => /\.sql$/i.test(name) && !DOWN.file.test(name));
  if (files.length === 0) throw tableErrors.error('tables-refused', `${folder} is not a folder with .sql files`);
  return files.map((name) => [name, new TextDecoder().decode(readFileSync(path.join(folder, name)))]);
}

/**
 * Runs the migrations that are missing, each in a transaction. One that only a later release has is left alone.
 * @param table records what has run. It has the columns by which `tradewind move` knows such a table; `id` is a checksum.
 * @param check runs in the transaction of the last migration, which can thus be corrected if the check refuses it.
 * @returns the result of `check`, and the names of the migrations that were edited after they ran
 * @throws CodedError `tables-refused`, or the driver's error for an outage
 */
export async function runMigrations<Checked>(
  connection: Connection,
  table: string,
  migrations: Migration[],
  check: () => Promise<Checked>,
): Promise<{ checked: Checked; edited: string[] }> {
  await connection.query(
    `create table if not exists ${table} (id int not null, name text primary key, run_on timestamptz not null)`,
  );
  const { rows } = await connection.query<{ id: number; name: string }>(`select id, name from ${table}`);
  const done = new Map(rows.map(({ id, name }) => [name, id]));
  // A file that a tool has just created has no statement yet, and must still run once it has one.
  const missing = migrations.filter(([name, sql]) => !done.has(name) && essenceOf(sql) !== '');
  await connection.query('begin');
  for (const [name, sql] of missing) {
    await connection.query('commit; begin');
    await connection.query(sql).catch((cause: unknown) => refuseMigration(name, cause));
    await connection.query({ text: `insert into ${table} values ($1, $2, now())`, values: [checksumOf(sql), name] });
  }
  const [last] = missing.findLast(([name]) => !name.startsWith('/')) ?? [];
  const checked = await check().catch((cause: unknown) =>
    last ? refuseMigration(last, cause) : Promise.reject(cause),
  );
  await connection.query('commit');
  const edited = migrations.filter(([name, sql]) => done.has(name) && done.get(name) !== checksumOf(sql));
  return { checked, edited: edited.map(([name]) => name) };
}

function refuseMigration(name: string, cause: unknown): never {
  if (toTablesError(cause) !== cause) throw cause;
  throw tableErrors.error(
    'tables-refused',
    `the migration ${name} was rolled back, and can be edited: ${errorMessage(cause)}`,
    { cause },
  );
}

/** Leaves out comments and white space, which a formatter or a checkout may change. */
function essenceOf(sql: string): string {
  return sql.replaceAll(/--.*|\s/g, '');
}

function checksumOf(sql: string): number {
  return crc32(essenceOf(sql)) | 0;
}
