import { schemaOf } from '@tradewind/chassis/postgres/schema.ts';
import { abandonPart, abandonService } from '@tradewind/core/parts/stored-names.ts';
import { databaseName } from '@tradewind/core/services/access.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { startupErrors } from '@tradewind/host/errors.ts';
import { withConnection } from '@tradewind/host/postgres/with-connection.ts';

/** Lists the tables of a database, or of the schema `$1` that stands for one, with the names that adapters give schemas. */
const TABLES = `
  select * from (
    select regexp_replace(schemaname, '^.*__', '') as schema, tablename as name, format('%I.%I', schemaname, tablename) as qualified
    from pg_tables where $1::text is null or schemaname = $1 or starts_with(schemaname, $1 || '__')) as tables
  where schema not in ('pg_catalog', 'information_schema', 'parking') and name not like '%migrations'`;

/** Lists the schemas that stand for databases of the system in `$1`, without those of a system whose name begins alike. */
const SCHEMAS = `
  select substr(nspname, length($1) + 2) as name from pg_namespace n
  where starts_with(nspname, $1 || '_') and strpos(nspname, '__') = 0 and not exists (
    select from pg_tables where tablename = 'platform_migrations' and length(schemaname) > length($1)
      and starts_with(n.nspname || '_', schemaname || '_'))
  order by 1`;

const DATABASES = `select substr(datname, length($1) + 1) as name from pg_database where starts_with(datname, $1) order by 1`;

/** On the server of `tradewind start`, the name of each database of the system begins with this. */
export const EMBEDDED_PREFIX = 'tradewind_';

/** Lists the databases for which a system on one database has schemas. @param platform its `DATABASE_SCHEMA` */
export function listSchemas(url: string, platform: string): Promise<string[]> {
  return listNames(url, SCHEMAS, platform);
}

/** Lists the databases on the server of `tradewind start`, by their names in the system. */
export function listDatabases(url: string): Promise<string[]> {
  return listNames(url, DATABASES, EMBEDDED_PREFIX);
}

async function listNames(url: string, text: string, prefix: string): Promise<string[]> {
  const { rows } = await withConnection(url, (each) => each.query<{ name: string }>({ text, values: [prefix] }));
  return rows.map(({ name }) => name);
}

/** Lists the databases whose data a system or one of its services gives up. */
export function abandonedDatabasesOf({ abandoned = [], services }: System): string[] {
  return [...abandoned, ...services.flatMap((each) => each.abandoned ?? [])].map(databaseName);
}

/**
 * Finds the databases, or schemas, that a system has left behind with their data, by dropping or renaming a service or a port.
 * @param url returns the connection string of one, by its name in the system.
 * @returns a warning for each
 * @throws CodedError `data-orphaned` if the system also needs a new database, which would be the renamed one
 */
export async function judgeLeftDatabases(
  { existing, wanted, abandoned }: Record<'existing' | 'wanted' | 'abandoned', string[]>,
  url: (database: string) => string,
): Promise<string[]> {
  const added = wanted.find((name) => !existing.includes(name))?.replaceAll('_', '-');
  const warnings: string[] = [];
  for (const database of existing.filter((name) => !wanted.includes(name) && !abandoned.includes(name))) {
    const kept = await findData(url(database));
    if (!kept) continue;
    const name = database.replaceAll('_', '-');
    const cure =
      kept === 'tables'
        ? `If so, a port needs formerly: '${name}', and a service must keep its name. If nobody needs the data, ${abandonPart(name)}`
        : `If so, keep contract('${name}', …), since a service must keep its name. If nobody needs the data, ${abandonService(name)}`;
    // A view is built again from the log, so a service that had only views loses nothing that the log still has.
    if (added !== undefined && kept !== 'views')
      throw startupErrors.error(
        'data-orphaned',
        `${added} would start with an empty database, while the database of ${name} is no longer used. Was it renamed? ${cure}`,
      );
    warnings.push(`The database of ${name} is no longer used. Was it renamed? ${cure}`);
  }
  return warnings;
}

/** Says what a database has: events, rows of a port's tables, or only rows of views. */
function findData(url: string): Promise<'events' | 'tables' | 'views' | undefined> {
  return withConnection(url, async (connection) => {
    const { rows } = await connection.query<{ schema: string; name: string; qualified: string }>({
      text: TABLES,
      values: [schemaOf(url) ?? null],
    });
    const hasRows = async (tables: string[]) =>
      tables.length > 0 &&
      (await connection.query(tables.map((each) => `(select from ${each} limit 1)`).join(' union all '))).rowCount !==
        0;
    const isStore = ['events', 'relay_leases'].every((name) => rows.some((table) => table.name === name));
    const own = rows.filter(({ schema }) => schema !== 'views').map(({ qualified }) => qualified);
    if (await hasRows(isStore ? ['events'] : own)) return isStore ? 'events' : 'tables';
    return (await hasRows(rows.some(({ schema }) => schema === 'views') ? ['views.rows'] : [])) ? 'views' : undefined;
  });
}
