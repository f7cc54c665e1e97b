import pg from 'pg';
import type { Contents, Remnant } from '../port.ts';
import type { Ask } from './ask.ts';

/** A table with more rows than this, by the server's statistics, is not counted. */
const MANY_ROWS = 100_000;
/** A shorter text may occur in others by chance, so only a value that equals it counts. */
const MIN_PART_LENGTH = 5;

interface Table {
  name: string;
  estimate: number;
  hasTenant: boolean;
  /** The tables that have a foreign key to this one. */
  referrers: string[];
}

/** The SQL for the name of the table `t`, with its schema unless that is `$1`. */
const NAME = `case when t.relnamespace = to_regnamespace(quote_ident($1)) then '' else t.relnamespace::regnamespace || '.' end || t.relname`;

const TABLES = `
  select c.relname as name, c.reltuples as estimate,
    exists (select from pg_attribute where attrelid = c.oid and attname = 'tenant') as "hasTenant",
    array(select ${NAME} from pg_constraint k join pg_class t on t.oid = k.conrelid where k.confrelid = c.oid and not t.relispartition) as referrers
  from pg_class c where c.relnamespace = to_regnamespace(quote_ident($1)) and c.relkind in ('r', 'p') and not c.relispartition order by 1`;

/** Each write locks its table in one of these modes until the transaction ends. */
const WRITTEN = `
  select distinct ${NAME} as name from pg_locks l join pg_class t on t.oid = l.relation
  where l.pid = pg_backend_pid() and l.mode in ('RowExclusiveLock', 'AccessExclusiveLock') and t.relkind in ('r', 'p')
    and not t.relispartition and t.relpersistence <> 't' and t.relnamespace not in ($2::regnamespace, 'pg_catalog'::regnamespace)`;

/** The row of `pg_class` is that of the snapshot, while the function gives the file that the table has now. */
const READ = `
  select ${NAME} as name, coalesce(nullif(t.relfilenode, 0) <> pg_relation_filenode(t.oid), false) as "isReplaced"
  from pg_locks l join pg_class t on t.oid = l.relation
  where l.pid = pg_backend_pid() and l.mode = 'AccessShareLock' and t.relkind in ('r', 'p', 'm')`;

/** @param own the schema of our own tables */
export function postgresContents(ask: Ask, schema: string, own: string): Contents {
  const sqlOf = (table: string) => `"${schema}".${pg.escapeIdentifier(table)}`;
  const list = () => ask<Table>(TABLES, schema);
  return {
    async findUnfit(tables, adopted) {
      const all = await list();
      for (const name of tables) {
        const table = all.find((each) => each.name === name);
        if (!table)
          return `${name}, but the schema ${schema} has only these tables: ${all.map((each) => each.name).join(', ') || 'none'}`;
        const outside = table.referrers.find((each) => !tables.includes(each));
        if (outside) return `${name}, which a rebuild empties, so ${outside} can have no foreign key to it`;
        if (!adopted.includes(name) && (await ask(`select from ${sqlOf(name)} limit 1`)).length > 0)
          return `${name}, which has rows already that a rebuild would delete: empty the table, or fill another`;
      }
      return undefined;
    },
    async empty(tables) {
      // A dump or an export may hold the tables for long, and all other readers would wait behind this statement.
      await ask(`set local lock_timeout = '2s'; set local statement_timeout = 0`);
      await ask(`truncate ${tables.map(sqlOf).join(', ')} restart identity`);
    },
    async count(tables) {
      const counts = (await list())
        .filter(({ name }) => tables.includes(name))
        .map(({ name, estimate }) =>
          estimate > MANY_ROWS ? Math.round(estimate) : `(select count(*) from ${sqlOf(name)})`,
        );
      return (await ask<{ rows: number }>(`select (${[0, ...counts].join(' + ')})::float8 as rows`))[0]?.rows ?? 0;
    },
    written: async () =>
      (await ask<{ name: string }>({ name: 'tables-written', text: WRITTEN }, schema, own)).map(({ name }) => name),
    read: () => ask(READ, schema),
    async search(tenant, { id, texts }) {
      const forms = [...new Set(texts.flatMap((text) => [text, text.toLowerCase(), text.toUpperCase()]))];
      const needles = forms.map((text) =>
        text.length < MIN_PART_LENGTH ? JSON.stringify(text) : JSON.stringify(text).slice(1, -1),
      );
      const found: Remnant[] = [];
      for (const { name, hasTenant } of needles.length > 0 ? await list() : []) {
        const scope = hasTenant && tenant !== undefined ? `t.tenant::text = ${pg.escapeLiteral(tenant)}` : 'true';
        found.push(...(await ask<Remnant>(toSearch(sqlOf(name), scope), name, id, needles)));
      }
      return found;
    },
  };
}

/** Builds the statement that finds texts in the JSON form of a table's values, and counts the rows for each column. */
function toSearch(table: string, scope: string): string {
  const has = (json: string) => `exists (select from unnest($3::text[]) needle where strpos(${json}, needle) > 0)`;
  return `
    select $1::text as "table", field.key as "column", count(*)::int as rows, found."namesPerson"
    from (
      select whole::json, exists (select from json_each_text(whole::json) where value = $2) as "namesPerson"
      from (select to_json(t.*)::text as whole from ${table} t where ${scope} offset 0) every_row where ${has('whole')}
    ) found, json_each(found.whole) field
    where field.key <> 'tenant' and field.value #>> '{}' <> $2 and ${has('field.value::text')}
    group by 2, 4 order by 2, 4`;
}
