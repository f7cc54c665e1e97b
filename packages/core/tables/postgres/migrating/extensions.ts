import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { unquote, type Statement } from '../sql-text.ts';

const CREATE = /^create extension (?:if not exists )?(?<name>[^ ]+)/;

/** Finds the types, functions and the like that extensions have in `public`. */
const PUBLIC_NAMES = `
  select distinct coalesce(t.typname, p.proname, c.opcname, x.dictname) as name
  from pg_extension e join pg_depend d on (d.refclassid, d.refobjid, d.deptype) = (e.tableoid, e.oid, 'e')
    left join pg_type t on (t.tableoid, t.oid) = (d.classid, d.objid) left join pg_proc p on (p.tableoid, p.oid) = (d.classid, d.objid)
    left join pg_opclass c on (c.tableoid, c.oid) = (d.classid, d.objid) left join pg_ts_dict x on (x.tableoid, x.oid) = (d.classid, d.objid)
  where e.extnamespace = to_regnamespace('public')
  except select typname from pg_type where typnamespace = to_regnamespace(quote_ident($1))
  except select proname from pg_proc where pronamespace = to_regnamespace(quote_ident($1))`;

export function createsExtension({ words }: Statement): boolean {
  return CREATE.test(words);
}

/**
 * Runs a `create extension`. A database has an extension once, so on a database of several services it goes into `public`,
 * where all of them find it.
 * @returns a warning if the extension is in a schema in which this service does not look
 */
export async function createExtension(
  connection: Connection,
  { text, words }: Statement,
  isDatabaseShared: boolean,
): Promise<string | undefined> {
  const { rows } = await connection.query<{ path: string }>(
    `select current_setting('search_path') as path, pg_advisory_xact_lock(hashtextextended('tradewind extensions', 0))`,
  );
  if (isDatabaseShared)
    await connection.query(`select set_config('search_path', 'public, ' || current_schema(), true)`);
  await connection.query(text);
  await connection.query({ text: `select set_config('search_path', $1, true)`, values: [rows[0]?.path] });
  const name = CREATE.exec(words)?.groups?.['name'] ?? '';
  const { rows: hidden } = await connection.query<{ schema: string }>({
    text: `select nspname as schema from pg_extension join pg_namespace n on n.oid = extnamespace
      where extname = $1 and nspname like '%\\_\\_tables' and nspname <> all(current_schemas(true))`,
    values: [unquote(name)],
  });
  return (
    hidden[0] &&
    `the extension ${name} is in the schema ${hidden[0].schema} of another service: as a superuser, run "alter extension ${name} set schema public"`
  );
}

/** In a migration, `"public".` has become the schema of the tables. This takes that back for what an extension has in `public`. */
export async function pointAtExtensions(connection: Connection, text: string, schema: string): Promise<string> {
  if (!text.includes(`"${schema}".`)) return text;
  const { rows } = await connection.query<{ name: string }>({ text: PUBLIC_NAMES, values: [schema] });
  const mentions = new RegExp(`(?<!^create[a-z ]+)"${schema}"\\.("?)(\\w+)`, 'gi');
  return text.replaceAll(mentions, (whole, quote: string, name: string) =>
    rows.some((row) => row.name === name) ? `"public".${quote}${name}` : whole,
  );
}
