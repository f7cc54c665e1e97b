import type pg from 'pg';
import { withClient } from '../../test/harness/database.ts';

/**
 * Saves databases of the embedded PostgreSQL, which ships no `pg_dump`, by `CREATE DATABASE … TEMPLATE`. That cuts their
 * connections for a moment.
 * @param urls the URL of each database, by name
 * @returns a function that puts the copies in their place
 */
export async function backUpAsTemplates(urls: Record<string, string>, names: string[]): Promise<() => Promise<void>> {
  const chosen = names.map((name) => new URL(urls[name]!));
  const server = Object.assign(new URL(chosen[0]!), { pathname: '/postgres' }).href;
  const databases = chosen.map(({ pathname }) => pathname.slice(1));
  await withClient(server, async (client) => {
    for (const name of databases) await disconnect(client, name);
    for (const name of databases) await copy(client, name, `${name}_saved`);
    for (const name of databases) await client.query(`alter database ${name} allow_connections true`);
  });
  return () =>
    withClient(server, async (client) => {
      for (const name of databases) await disconnect(client, name);
      for (const name of databases) {
        await client.query(`drop database ${name} with (force)`);
        await client.query(`alter database ${name}_saved rename to ${name}`);
      }
    });
}

async function disconnect(client: pg.Client, database: string): Promise<void> {
  await client.query(`alter database ${database} allow_connections false`);
  await client.query('select pg_terminate_backend(pid) from pg_stat_activity where datname = $1', [database]);
}

/** Copies a database with its settings, which a template does not pass on. */
async function copy(client: pg.Client, from: string, to: string): Promise<void> {
  await client.query(`drop database if exists ${to}`);
  await client.query(`create database ${to} template ${from}`);
  const { rows } = await client.query<{ statement: string }>(
    `select format('alter database %I set %I = %L', $2::text, option_name, option_value) as statement
       from pg_db_role_setting join pg_database d on d.oid = setdatabase, pg_options_to_table(setconfig)
       where datname = $1`,
    [from, to],
  );
  for (const { statement } of rows) await client.query(statement);
}
