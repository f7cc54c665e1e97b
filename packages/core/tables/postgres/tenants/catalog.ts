import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { isOwnObject, MEMBERS } from './inventory.ts';
import { PLAIN_ROLE, SHARED, TENANT } from './row-security.ts';

/** An object of the user's. `name` is written as in a migration, and `type` as after `comment on`. */
export interface Described {
  type: string;
  name: string;
  isShared: boolean;
}

export interface ForeignKey {
  name: string;
  isShared: boolean;
  /** The `sql` of the table that the key refers to. */
  parent: string;
  /** Compares the key's columns of the rows `child` and `parent`. */
  join: string;
  hasTenant: boolean;
  /** Whether the deletion of the parent sets the child's tenant to null. */
  clearsTenant: boolean;
  timing: 'immediate' | 'deferrable' | 'deferred';
  /** What a change of the parent does to the child's rows. */
  actions: Change[];
}

type Change = 'update' | 'delete';

export interface Trigger {
  name: string;
  isShared: boolean;
  comment: string | null;
  isEnabled: boolean;
  isBefore: boolean;
  changes: Change[];
  body: string;
}

export interface Relation extends Described {
  /** The name with its schema, quoted for a statement. */
  sql: string;
  bareName: string;
  schemaSql: string;
  /** The catalogue's `relkind`. */
  kind: string;
  isInSchema: boolean;
  isMade: boolean;
  mayAlter: boolean;
  mayTruncate: boolean;
  /** Whether the plain role may use the relation. */
  isGranted: boolean;
  ownerBypasses: boolean;
  isInvoker: boolean;
  isForced: boolean;
  /** Whether a migration in this transaction may have written rows, which no policy or trigger of ours has checked. */
  isBackfilled: boolean;
  tenant: { hasDefault: boolean; isExact: boolean; isNullable: boolean } | null;
  policies: { name: string; isPermissive: boolean; hidesRows: boolean; expressions: string[] }[];
  /** The unique indexes in which two tenants could collide. One on a generated value does not count. */
  commonKeys: { name: string; seemsSafe: boolean }[];
  foreignKeys: ForeignKey[];
  triggers: Trigger[];
  rules: string[];
  largeObjects: string[];
  /** The relations of others with a column `tenant` and no row-level security, which this one reads or inherits from. */
  openSources: string[];
}

export interface Routine extends Described {
  sql: string;
  bareName: string;
  language: string;
  body: string;
  settings: string[];
  /** Whether the routine runs with the rights of an owner who bypasses row-level security. */
  bypasses: boolean;
  isImmutable: boolean;
  isLeakproof: boolean;
}

/** What the catalogue says about the members of an inventory. */
export interface Catalog {
  relations: Relation[];
  routines: Routine[];
  others: Described[];
  isSuperuser: boolean;
  /** The names of other people's tables that the plain role cannot write. */
  closedNames: string[];
}

const isShared = (oid: string, catalog: string) =>
  `starts_with(coalesce(obj_description(${oid}, ${catalog}), ''), '${SHARED}')`;
const listOf = (query: string) => `(select coalesce(json_agg(each order by each.name), '[]') from (${query}) each)`;
const bodyOf = (routine: string) => `coalesce(pg_get_function_sqlbody(${routine}.oid), ${routine}.prosrc)`;
const sqlOf = (relation: string) => `(pg_identify_object('pg_class'::regclass, ${relation}, 0)).identity`;
const isMember = (relation: string) => `${relation} in (select oid from members where catalog = 'pg_class'::regclass)`;

const POLICIES = `
  select polname as name, polpermissive as "isPermissive", not polpermissive and polcmd in ('*', 'r') and polqual is not null as "hidesRows",
    array_remove(array[pg_get_expr(polqual, polrelid), pg_get_expr(polwithcheck, polrelid)], null) as expressions
  from pg_policy where polrelid = c.oid`;

/** A column after `include` is no part of a key, and an exclusion must compare tenants with `=`. */
const COMMON_KEYS = `
  select x.relname as name, bool_or(k.attnum = a.attnum or value.source ~ '^nextval|uuid\\w*\\(') as "seemsSafe"
  from pg_index i join pg_class x on x.oid = i.indexrelid
    cross join unnest(i.indkey::int2[]) with ordinality k (attnum, place)
    left join pg_constraint e on e.conindid = x.oid and e.contype = 'x'
    left join pg_operator compare on compare.oid = e.conexclop[k.place],
    lateral (select concat((
      select case v.attidentity when '' then pg_get_expr(g.adbin, g.adrelid) else 'nextval' end
      from pg_attribute v left join pg_attrdef g on (g.adrelid, g.adnum) = (v.attrelid, v.attnum)
      where (v.attrelid, v.attnum) = (c.oid, k.attnum))) as source) value
  where i.indrelid = c.oid and (i.indisunique or i.indisexclusion)
  group by x.relname
  having not bool_or((k.attnum = a.attnum or value.source ~ '^nextval|uuid\\w*\\(\\)' and value.source !~ 'uuid_generate_v[35]')
    and k.place <= i.indnkeyatts and coalesce(compare.oprname, '=') = '=')`;

/** A key to a partitioned table has a further row for each partition, which is left out. */
const FOREIGN_KEYS = `
  select k.conname as name, ${isShared('coalesce(nullif(k.conparentid, 0), k.oid)', `'pg_constraint'`)} as "isShared",
    ${sqlOf('k.confrelid')} as parent, pairs.*,
    case when k.condeferred then 'deferred' when k.condeferrable then 'deferrable' else 'immediate' end as timing,
    array_remove(array[case when k.confdeltype = 'c' then 'delete' end,
      case when k.confdeltype in ('n', 'd') or k.confupdtype in ('c', 'n', 'd') then 'update' end], null) as actions
  from pg_constraint k, lateral (
    select string_agg(format('child.%I = parent.%I', here.attname, there.attname), ' and ' order by here.attname) as join,
      bool_or(here.attname = 'tenant' and there.attname = 'tenant') as "hasTenant",
      bool_or(here.attname = 'tenant' and k.confdeltype = 'n' and here.attnum = any(coalesce(k.confdelsetcols, k.conkey))) as "clearsTenant"
    from unnest(k.conkey, k.confkey) pair (own, other)
      join pg_attribute here on (here.attrelid, here.attnum) = (k.conrelid, pair.own)
      join pg_attribute there on (there.attrelid, there.attnum) = (k.confrelid, pair.other)) pairs
  where k.conrelid = c.oid and k.contype = 'f'
    and not exists (select from pg_constraint whole where (whole.oid, whole.conrelid) = (k.conparentid, c.oid))`;

const TRIGGERS = `
  select tgname as name, ${isShared('coalesce(nullif(tgparentid, 0), t.oid)', `'pg_trigger'`)} as "isShared",
    obj_description(t.oid, 'pg_trigger') as comment, tgenabled in ('O', 'A') as "isEnabled", tgtype & 2 > 0 as "isBefore",
    array_remove(array[case when tgtype & 8 > 0 then 'delete' end, case when tgtype & 16 > 0 then 'update' end], null) as changes,
    ${bodyOf('f')} as body
  from pg_trigger t join pg_proc f on f.oid = tgfoid where tgrelid = c.oid and not tgisinternal`;

const OPEN_SOURCES = `
  select ${sqlOf('s.oid')} from pg_class s join pg_attribute on attrelid = s.oid and attname = 'tenant'
  where s.oid = any(array(
      select inhparent from pg_inherits where inhrelid = c.oid
      union select refobjid from pg_rewrite r join pg_depend on (classid, objid, refclassid) = (r.tableoid, r.oid, c.tableoid) where ev_class = c.oid))
    and not (${isMember('s.oid')} or s.relrowsecurity and s.relforcerowsecurity or ${isShared('s.oid', `'pg_class'`)})
  order by 1`;

const RELATIONS = `
  select m.type, m.name, m.sql, m."isShared" or not m."isOwn" as "isShared", m."isInSchema", m."isMade" or m."isInSchema" as "isMade",
    c.relname as "bareName", c.relnamespace::regnamespace as "schemaSql", c.relkind as kind,
    pg_has_role(c.relowner, 'usage') as "mayAlter", has_table_privilege(c.oid, 'truncate') as "mayTruncate",
    has_schema_privilege('${PLAIN_ROLE}', c.relnamespace, 'usage') and (
      select bool_and(has_table_privilege('${PLAIN_ROLE}', c.oid, needed))
      from unnest(case c.relkind when 'S' then '{select,update}' else '{select,insert,update,delete}'::text[] end) needed) as "isGranted",
    o.rolsuper or o.rolbypassrls as "ownerBypasses", coalesce(c.reloptions::text, '') ~ 'security_invoker=(on|true)' as "isInvoker",
    c.relrowsecurity and c.relforcerowsecurity as "isForced",
    $3 and c.oid in (select relation from pg_locks where pid = pg_backend_pid() and mode = 'RowExclusiveLock') as "isBackfilled",
    case when a.attnum is not null then json_build_object(
      'hasDefault', coalesce(strpos(pg_get_expr(d.adbin, d.adrelid), '${TENANT}') > 0, false), 'isNullable', not a.attnotnull,
      'isExact', (select collisdeterministic from pg_collation where oid = a.attcollation)) end as tenant,
    ${listOf(POLICIES)} as policies, ${listOf(COMMON_KEYS)} as "commonKeys",
    ${listOf(FOREIGN_KEYS)} as "foreignKeys", ${listOf(TRIGGERS)} as triggers, array(${OPEN_SOURCES}) as "openSources",
    array(select quote_ident(rulename) from pg_rewrite r where ev_class = c.oid and ev_type <> '1' and not ${isShared('r.oid', `'pg_rewrite'`)}) as rules,
    array(select quote_ident(attname) from pg_attribute join pg_type t on t.oid = atttypid
      where attrelid = c.oid and attnum > 0 and 'oid'::regtype in (t.oid, t.typbasetype, t.typelem)) as "largeObjects"
  from members m join pg_class c on (c.tableoid, c.oid) = (m.catalog, m.oid) join pg_roles o on o.oid = c.relowner
    left join pg_attribute a on a.attrelid = c.oid and a.attname = 'tenant' and a.atttypid in ('text'::regtype, 'varchar'::regtype)
    left join pg_attrdef d on (d.adrelid, d.adnum) = (c.oid, a.attnum)
  where m."isOwn" or m."isInSchema"`;

/** An aggregate only calls other functions. */
const ROUTINES = `
  select m.type, m.name, m.sql, m."isShared", p.proname as "bareName", l.lanname as language, ${bodyOf('p')} as body,
    coalesce(p.proconfig, '{}') as settings, p.prosecdef and (o.rolsuper or o.rolbypassrls) as bypasses,
    p.provolatile = 'i' as "isImmutable", p.proleakproof as "isLeakproof"
  from members m join pg_proc p on (p.tableoid, p.oid) = (m.catalog, m.oid)
    join pg_language l on l.oid = p.prolang join pg_roles o on o.oid = p.proowner
  where m."isOwn" and p.prokind <> 'a'`;

const OTHERS = `select type, name, "isShared" from members where "isOwn" and catalog not in ('pg_class'::regclass, 'pg_proc'::regclass)`;

const CATALOG = `
  with members as (
    select m.*, replace(o.type, '-', ' ') as type, o.identity as sql, o.schema is not distinct from quote_ident($2) as "isInSchema",
      replace(replace(o.identity, quote_ident($2) || '.', ''), 'pg_catalog.', '') as name,
      ${isShared('m.oid', 'm.catalog::name')} as "isShared", ${isOwnObject('m.catalog', 'm.oid')} as "isOwn"
    from ${MEMBERS}, pg_identify_object(m.catalog, m.oid, 0) o where o.identity is not null)
  select ${listOf(RELATIONS)} as relations, ${listOf(ROUTINES)} as routines, ${listOf(OTHERS)} as others,
    current_setting('is_superuser')::bool as "isSuperuser",
    array(select relname::text from pg_class c where relkind in ('r', 'p', 'v', 'm', 'f') and relnamespace <> 'information_schema'::regnamespace
      and not ${isMember('c.oid')} and not has_table_privilege('${PLAIN_ROLE}', c.oid, 'insert')) as "closedNames"`;

/** Describes the members of an inventory. It must run in a transaction. */
export async function readCatalog(
  connection: Connection,
  members: string,
  schema: string,
  isMigration: boolean,
): Promise<Catalog> {
  // The planner overrates this statement, and compiling it would take seconds.
  await connection.query('set local jit = off');
  const { rows } = await connection.query<Catalog>({ text: CATALOG, values: [members, schema, isMigration] });
  return rows[0] as Catalog;
}
