import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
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
export function readMigrations({ migrations = {} }: TablesDefinition, schema: string): Migration[] {
  const all =
    'protocol' in migrations ? readFolder(fileURLToPath(String(migrations.href))) : Object.entries(migrations);
  return all
    .sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }))
    .map(([name, sql]) => [name, sql.replace(DOWN.section, '').replaceAll('"public".', `"${schema}".`)]);
}

function readFolder(folder: string): Migration[] {
  const files = (
    existsSync(folder + path.sep) ? readdirSync(folder, { recursive: true, encoding: 'utf8' }) : []
  ).filter((name) => /\.sql$/i.test(name) && !/(^|\/)\./.test(name) && !DOWN.file.test(name));
  if (files.length === 0) throw tableErrors.error('tables-refused', `${folder} is not a folder with .sql files`);
  return files.map((name) => [name, new TextDecoder().decode(readFileSync(path.join(folder, name)))]);
}

/**
 * Runs the migrations that are missing, each in a transaction. One that only a later release has is left alone.
 * @param table records what has run. It has the columns by which `tradewind move` knows such a table.
 * @param check runs in the transaction of the last migration, which can thus be corrected if the check refuses it.
 * @throws CodedError `tables-refused` · `tables-unavailable`
 */
export async function runMigrations<Checked>(
  connection: Connection,
  table: string,
  migrations: Migration[],
  check: () => Promise<Checked>,
): Promise<Checked> {
  await connection.query(
    `create table if not exists ${table} (id int not null, name text primary key, run_on timestamptz not null)`,
  );
  const done = (await connection.query<{ name: string }>(`select name from ${table}`)).rows.map(({ name }) => name);
  await connection.query('begin');
  for (const [name, sql] of migrations.filter(([each]) => !done.includes(each))) {
    await connection.query('commit; begin');
    await connection.query(sql).catch((cause: unknown) => {
      if (toTablesError(cause) !== cause) throw cause;
      throw tableErrors.error('tables-refused', `the migration ${name} failed: ${errorMessage(cause)}`, { cause });
    });
    await connection.query({
      text: `insert into ${table} select count(*) + 1, $1, now() from ${table}`,
      values: [name],
    });
  }
  const checked = await check();
  await connection.query('commit');
  return checked;
}
