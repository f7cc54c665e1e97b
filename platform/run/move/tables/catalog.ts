import { POLICY } from '@tradewind/core/tables/postgres/tenants/row-security.ts';
import type { Session } from '../session.ts';

/** Where the tables of one logical database are. */
export interface SchemaLayout {
  /** The schema that stands for `public`. */
  schema: string;
  /** The beginning of the names of its further schemas. */
  prefix: string;
  /** Further schemas that have no prefix, if none with it exists. A port's own SQL creates those. */
  unprefixed?: string[];
}

/** The place of the tables in a database that a service has to itself. */
export const OWN_DATABASE: SchemaLayout = { schema: 'public', prefix: '' };

export interface Relation {
  /** The name that the relation has in a database of its own, such as `public.events` or `views.rows`. */
  name: string;
  /** The real name, quoted for a statement. */
  sql: string;
}

export interface Table extends Relation {
  oid: string;
  /** The quoted names of the columns that take values, in alphabetical order. */
  columns: string[];
  /** The quoted columns of the primary key; empty without one. */
  key: string[];
  /** Whether the table has a foreign key, or is referred to by one. */
  isLinked: boolean;
}

export interface Catalog {
  /** The tables with data. Those that record migrations are left out: each database has its own. */
  tables: Table[];
  migrationTables: Table[];
  /** The migrations that have run, as `TABLE/NAME`. */
  migrations: string[];
  /** The names of each migration that was renamed after it had run. */
  synonyms: string[][];
  sequences: (Relation & { value: string | null })[];
}

const RELATIONS = `
  select c.oid, c.relkind, format('%I.%I', n.nspname, c.relname) as sql,
    case when n.nspname = $1 then 'public' when n.nspname = any($3) then n.nspname else substr(n.nspname, length($2) + 1) end
      || '.' || c.relname as name
  from pg_class c join pg_namespace n on n.oid = c.relnamespace
  where (n.nspname = $1 or starts_with(n.nspname, $2)
      or n.nspname = any($3) and not exists (select from pg_namespace p where p.nspname = $2 || n.nspname))
    and n.nspname not in ('information_schema', 'tradewind_move') and not starts_with(n.nspname, 'pg_')
    and not exists (select from pg_depend d where d.classid = 'pg_class'::regclass and d.objid = c.oid and d.deptype = 'e')`;

const TABLES = `
  select r.oid::text, r.name, r.sql,
    array(
      select quote_ident(attname) from pg_attribute
      where attrelid = r.oid and attnum > 0 and not attisdropped and attgenerated = '' order by attname
    ) as columns,
    array(
      select quote_ident(attname) from pg_constraint k join pg_attribute on attrelid = k.conrelid and attnum = any(k.conkey)
      where k.conrelid = r.oid and k.contype = 'p' order by attname
    ) as key,
    exists (select from pg_constraint where contype = 'f' and r.oid in (conrelid, confrelid)) as "isLinked",
    row_security_active(r.oid) and array(select polname::text from pg_policy where polrelid = r.oid) <> '{${POLICY}}' as "mayHideRows"
  from (${RELATIONS}) r where r.relkind = 'r' order by r.name collate "C"`;

const SEQUENCES = `
  select r.name, r.sql, pg_sequence_last_value(r.oid)::text as value from (${RELATIONS}) r where r.relkind = 'S'`;

/** The columns by which a table of node-pg-migrate is known, whatever its name. */
const MIGRATION_COLUMNS = 'id,name,run_on';

/**
 * Reads the tables, migrations and sequences of a logical database.
 * @throws Error in one line if a policy could hide rows, which would then be left behind in silence
 */
export async function readCatalog(
  session: Session,
  { schema, prefix, unprefixed = [] }: SchemaLayout,
): Promise<Catalog> {
  const all = await session.rows<Table & { mayHideRows: boolean }>(TABLES, schema, prefix, unprefixed);
  const hiding = all.find(({ mayHideRows }) => mayHideRows);
  if (hiding)
    throw new Error(
      `a row-level security policy may hide rows of ${hiding.sql}: drop it for the move, or use a role with BYPASSRLS`,
    );
  const migrationTables = all.filter(({ columns }) => columns.join() === MIGRATION_COLUMNS);
  const migrations: string[][] = [];
  for (const table of migrationTables) {
    const text = `select array_agg($1 || name) as names from ${table.sql} group by id, run_on order by run_on, id`;
    const rows = await session.rows<{ names: string[] }>(text, `${table.name.replace(/^public\./, '')}/`);
    migrations.push(...rows.map(({ names }) => names));
  }
  const sequences = await session.rows<Catalog['sequences'][number]>(SEQUENCES, schema, prefix, unprefixed);
  return {
    tables: all.filter((table) => !migrationTables.includes(table)),
    migrationTables,
    migrations: migrations.flat(),
    synonyms: migrations.filter((names) => names.length > 1),
    sequences: sequences.filter(({ name }) => !migrationTables.some((table) => name === `${table.name}_id_seq`)),
  };
}

/** Returns the schemas of a database besides `public`. */
export function furtherSchemasOf({ tables, migrationTables, sequences }: Catalog): string[] {
  const schemas = [...tables, ...migrationTables, ...sequences].map(({ name }) => name.slice(0, name.indexOf('.')));
  return [...new Set(schemas)].filter((schema) => schema !== 'public');
}

/** Whether a database has an event store. Otherwise a table with a name such as `events` is the user's own. */
export function hasEventStore({ migrationTables }: Pick<Catalog, 'migrationTables'>): boolean {
  return migrationTables.some(({ name }) => name === 'public.event_store_migrations');
}
