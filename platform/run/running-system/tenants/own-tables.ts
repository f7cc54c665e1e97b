import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { sqlstate } from '@tradewind/chassis/postgres/errors.ts';
import type { StandardClient } from '@tradewind/chassis/postgres/standard-client.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { ownSchemaOf } from '../undeclared/own-tables.ts';
import type { StoringService } from './site.ts';

/** This setting is `on` while a tenant is exported or deleted, so that the user's policies and triggers can let that pass. */
export const WHOLE_TENANT = 'tradewind.whole_tenant';
const CURE = `make an exception for current_setting('${WHOLE_TENANT}', true) = 'on'`;

export interface OwnTable {
  name: string;
  /** The table in SQL, without those that inherit from it. */
  rows: string;
  /** A policy of the user that may hide rows from this session. */
  hiddenBy: string | null;
}

/** Something in the user's schema keeps an export or a deletion from reaching all rows of a tenant. */
export class RowsOutOfReach extends Error {}

/** Returns the query for a service's own tables, whose names it takes as `$1`. */
export function ownTablesQuery(service: StoringService): string {
  return `
    select case nspname when '${ownSchemaOf(service)}' then '' else nspname || '.' end || relname as name,
           case relkind when 'r' then 'only ' else '' end || format('%I.%I', nspname, relname) as rows,
           (select min(p.polname::text) from pg_policy p
             where p.polrelid = c.oid and not p.polpermissive and p.polcmd in ('r', '*') and row_security_active(c.oid)
               and exists (select from unnest(p.polroles) r where case r when 0 then true else pg_has_role(r, 'usage') end)
               and strpos(pg_get_expr(p.polqual, c.oid), '${WHOLE_TENANT}') = 0) as "hiddenBy"
      from pg_class c join pg_namespace n on n.oid = relnamespace
     where format('%I.%I', nspname, relname) = any ($1)
     order by 1`;
}

/** @throws RowsOutOfReach */
export function requireVisible(tables: OwnTable[]): void {
  for (const { name, hiddenBy } of tables)
    if (hiddenBy) throw new RowsOutOfReach(`the policy ${hiddenBy} may hide rows of the table ${name}: ${CURE}`);
}

export function countRows(client: StandardClient, tables: OwnTable[], tenant: string): Promise<number[]> {
  return countEach(client, tables, tenant, (rows) => `select from ${rows}`);
}

/**
 * Deletes a tenant's rows. One statement takes all tables, so that no foreign key is in the way.
 * @returns the number of each table
 * @throws RowsOutOfReach
 */
export async function deleteRows(client: StandardClient, tables: OwnTable[], tenant: string): Promise<number[]> {
  requireVisible(tables);
  const before = await countRows(client, tables, tenant);
  const deleted = await countEach(client, tables, tenant, (rows) => `delete from ${rows} returning 1`).catch(explain);
  // Rows that a trigger has just written, such as an audit trail, go in the next pass.
  const after = await countRows(client, tables, tenant);
  const kept = tables.find((_, at) => Number(deleted[at]) < Number(before[at]) && after[at] !== 0);
  if (kept) throw new RowsOutOfReach(`a trigger or a policy keeps rows in the table ${kept.name}: ${CURE}`);
  return deleted;
}

function explain(error: unknown): never {
  if (sqlstate(error) === undefined) throw error;
  const [trigger] = /(?<=function )\S+\(\)/.exec(String(asRecord(error).where)) ?? [];
  const cure = trigger ? `; in ${trigger}, ${CURE}` : '';
  throw new RowsOutOfReach(`your tables refuse the deletion: ${errorMessage(error)}${cure}`, { cause: error });
}

async function countEach(client: StandardClient, tables: OwnTable[], tenant: string, toSql: (rows: string) => string) {
  const steps = tables.map(({ rows }, at) => `t${at} as (${toSql(`${rows} where tenant = $1::text`)})`);
  const counts = tables.map((_, at) => `(select count(*) from t${at})`);
  const statement = `with ${steps.join()} select array[${counts.join()}]::float8[] as counts`;
  return (await client.query<{ counts: number[] }>(statement, [tenant])).rows[0]?.counts ?? [];
}
