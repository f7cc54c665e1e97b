import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { tableErrors } from '../errors.ts';

/** The setting that names the tenant of a transaction. */
export const TENANT = 'tradewind.tenant';
/** With this setting `on`, a transaction reaches the rows of all tenants. */
export const ALL_TENANTS = 'tradewind.all_tenants';
export const POLICY = 'tradewind_tenant';
/** The comment that exempts a table. It is in the database, so that the release before its migration knows it too. */
const SHARED = 'shared by all tenants';
/** Every database has this role. It does not bypass row-level security, and only the database's owner is its member. */
const PLAIN_ROLE = 'pg_database_owner';

const CURRENT = `nullif(current_setting('${TENANT}', true), '')`;
/** Both sides compare the column, so that an index which begins with it stays usable. */
const CONDITION = `tenant = ${CURRENT} or tenant >= case current_setting('${ALL_TENANTS}', true) when 'on' then '' end`;

interface Relation {
  name: string;
  sql: string;
  kind: 'r' | 'p' | 'v' | 'm' | 'f';
  hasTenant: boolean;
  isForced: boolean;
  hasDefault: boolean;
  /** Whether a view reads with the rights of an owner who bypasses row-level security. */
  isBypass: boolean;
  policies: string[];
  /** A unique index in which two tenants could collide. One on a generated value does not count. */
  commonKey: string | null;
}

const RELATIONS = `
  select c.relname as name, format('%I.%I', $1::text, c.relname) as sql, c.relkind as kind,
    a.attnum is not null as "hasTenant", c.relrowsecurity and c.relforcerowsecurity as "isForced",
    coalesce(strpos(pg_get_expr(d.adbin, d.adrelid), '${TENANT}') > 0, false) as "hasDefault",
    (o.rolsuper or o.rolbypassrls) and coalesce(c.reloptions::text, '') !~ 'security_invoker=(on|true)' as "isBypass",
    array(select polname::text from pg_policy where polrelid = c.oid and polpermissive) as policies,
    (select min(x.relname) from pg_index i join pg_class x on x.oid = i.indexrelid
      where i.indrelid = c.oid and (i.indisunique or i.indisexclusion) and a.attnum <> all(i.indkey) and not exists (
        select from pg_attribute k left join pg_attrdef g on (g.adrelid, g.adnum) = (k.attrelid, k.attnum)
        where k.attrelid = c.oid and k.attnum = any(i.indkey)
          and (k.attidentity <> '' or pg_get_expr(g.adbin, g.adrelid) ~ '^nextval|uuid\\w*\\('))) as "commonKey"
  from pg_class c join pg_roles o on o.oid = c.relowner
    left join pg_attribute a on a.attrelid = c.oid and a.attname = 'tenant' and a.atttypid in ('text'::regtype, 'varchar'::regtype)
    left join pg_attrdef d on (d.adrelid, d.adnum) = (c.oid, a.attnum)
  where c.relnamespace = to_regnamespace(quote_ident($1)) and c.relkind in ('r', 'p', 'v', 'm', 'f')
    and strpos(coalesce(obj_description(c.oid, 'pg_class'), ''), '${SHARED}') <> 1
    and not exists (select from pg_depend e where e.classid = 'pg_class'::regclass and e.objid = c.oid and e.deptype = 'e')
  order by 1`;

const ROLE = `
  select rolname as name, rolsuper or rolbypassrls as bypasses, pg_has_role('${PLAIN_ROLE}', 'member') as "mayChange"
  from pg_roles where rolname = current_user`;

/**
 * Keeps the tenants of a schema's tables apart. It alters, and so locks, only the tables that are not protected yet.
 * @returns the role that the user's code must run as, if not the connection's own
 * @throws CodedError `tables-refused`
 */
export async function protectRows(connection: Connection, schema: string): Promise<string | undefined> {
  if (schema === 'public')
    refuse('with tenants, all tables of the schema get row-level security: give tables(…) another schema than public');
  const { rows } = await connection.query<Relation>({ text: RELATIONS, values: [schema] });
  const fault = rows.map(findFault).find(Boolean);
  if (fault) refuse(fault);
  for (const statement of rows.flatMap(toStatements)) await connection.query(statement);
  return chooseRole(connection, schema);
}

function findFault({ name, kind, hasTenant, policies, commonKey }: Relation): string | undefined {
  if (kind === 'v') return undefined;
  if (kind === 'm' || kind === 'f')
    return `${name} can have no row-level security: make it a table, or give it the comment '${SHARED}'`;
  if (!hasTenant)
    return `the table ${name} needs the column "tenant text not null", or else: comment on table "${name}" is '${SHARED}'`;
  if (commonKey)
    return `the key ${commonKey} of the table ${name} needs the column tenant, since two tenants may have the same values`;
  const wider = policies.find((policy) => policy !== POLICY);
  return (
    wider && `the policy ${wider} of the table ${name} could show the rows of other tenants: create it "as restrictive"`
  );
}

function toStatements({ sql, kind, isForced, hasDefault, isBypass, policies }: Relation): string[] {
  if (kind === 'v') return isBypass ? [`alter view ${sql} set (security_invoker = on)`] : [];
  return [
    ...(isForced ? [] : [`alter table ${sql} enable row level security, force row level security`]),
    ...(hasDefault ? [] : [`alter table ${sql} alter tenant set default ${CURRENT}`]),
    ...(policies.includes(POLICY) ? [] : [`create policy ${POLICY} on ${sql} using (${CONDITION})`]),
  ];
}

async function chooseRole(connection: Connection, schema: string): Promise<string | undefined> {
  const [role] = (await connection.query<{ name: string; bypasses: boolean; mayChange: boolean }>(ROLE)).rows;
  if (!role?.bypasses) return undefined;
  if (!role.mayChange)
    refuse(
      `the role ${role.name} bypasses row-level security: make it the owner of the database, or take BYPASSRLS from it`,
    );
  await connection.query(`
    grant usage on schema "${schema}" to ${PLAIN_ROLE};
    grant select, insert, update, delete on all tables in schema "${schema}" to ${PLAIN_ROLE};
    grant all on all sequences in schema "${schema}" to ${PLAIN_ROLE}`);
  return PLAIN_ROLE;
}

function refuse(fault: string): never {
  throw tableErrors.error('tables-refused', fault);
}
