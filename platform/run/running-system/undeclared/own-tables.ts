import { databaseOf } from '@tradewind/chassis/postgres/hosts.ts';
import { schemaNamed, schemaOf } from '@tradewind/chassis/postgres/schema.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { isTables } from '@tradewind/core/tables/definition.ts';
import { progressSchemaOf } from '@tradewind/core/tables/postgres/progress.ts';
import { POLICY } from '@tradewind/core/tables/postgres/tenants/row-security.ts';
import { withConnection } from '@tradewind/host/postgres/with-connection.ts';

const FACTS = `
  select to_regclass($1 || '.states') is not null as "hasHadTables", to_regclass($1 || '.objects') is not null as "hasInventory",
         (select count(*) from pg_tables where tablename = 'platform_migrations')::int as platforms`;

/** Lists the tables that keep tenants apart, without those in the schemas that another service has by default. */
const protectedTables = (made: string) => `
  select * from (
    select format('%I.%I', nspname, relname) as name, nspname, nspname = any ($1) or format('%I.%I', nspname, relname) in (${made}) as "isOwn"
      from pg_class c join pg_namespace n on n.oid = relnamespace join pg_policy on polrelid = c.oid and polname = '${POLICY}'
     where not relispartition) tables
   where "isOwn" or nspname !~ '__tables$' order by 1`;

interface Service {
  declared: DeclaredService;
  url: string;
}

/** Returns the schema of a service's own tables, which is the default one if it declares none. */
export function ownSchemaOf({ declared, url }: Service): string {
  return declared.ports.find(isTables)?.definition.schema ?? schemaNamed(url, 'tables');
}

/**
 * Finds each service's tables that keep tenants apart, declared or not, by their names in SQL. No database says which service had
 * a schema that was named by an option. So a table that no service claims goes to one that has had tables there.
 * @returns as `doubtful` the unclaimed tables of a database that has another system too
 */
export async function findOwnTables<Each extends Service>(services: Each[]) {
  const all: (Awaited<ReturnType<typeof inspect>> & { service: Each & { tables: string[] } })[] = [];
  for (const service of services) {
    const found = await inspect(service);
    all.push({ ...found, service: { ...service, tables: found.own } });
  }
  const doubtful: string[] = [];
  for (const together of Map.groupBy(all, ({ service }) => databaseOf(service.url)).values()) {
    const heirs = together.filter(({ hasHadTables }) => hasHadTables);
    const heir = heirs.find(({ own }) => own.length === 0) ?? heirs[0];
    if (!heir) continue;
    const unclaimed = heir.others.filter((name) => !together.some(({ own }) => own.includes(name)));
    (heir.isShared ? doubtful : heir.service.tables).push(...unclaimed);
  }
  return { services: all.map(({ service }) => service), doubtful };
}

function inspect(service: Service) {
  const { url } = service;
  const progress = progressSchemaOf(url);
  return withConnection(url, async (connection) => {
    const facts = await connection.query<{ hasHadTables: boolean; hasInventory: boolean; platforms: number }>({
      text: FACTS,
      values: [progress],
    });
    const { hasHadTables, hasInventory, platforms = 0 } = facts.rows[0] ?? {};
    const made = hasInventory
      ? `select identity from ${progress}.objects where catalog = 'pg_class' and is_made`
      : `''`;
    const { rows } = await connection.query<{ name: string; isOwn: boolean }>({
      text: protectedTables(made),
      values: [[ownSchemaOf(service), schemaNamed(url, 'tables')]],
    });
    const named = (wanted: boolean) => rows.filter(({ isOwn }) => isOwn === wanted).map(({ name }) => name);
    return { own: named(true), others: named(false), hasHadTables, isShared: platforms > (schemaOf(url) ? 1 : 0) };
  });
}
