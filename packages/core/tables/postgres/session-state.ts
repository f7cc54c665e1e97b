import type { Connection } from '@tradewind/chassis/postgres/connection.ts';

// These statements do the work of `discard all`, which cannot run in a transaction, and would drop the statements that the
// platform and a pooler have prepared.

/**
 * Drops the statements that were prepared by SQL's `prepare`. To find them, the server copies the text of each prepared
 * statement of the connection, so on one database this costs more with each service.
 */
export const DEALLOCATE = `
  do $$ declare each text; begin
    for each in select name from pg_catalog.pg_prepared_statement() where from_sql loop execute format('deallocate %I', each); end loop;
  end $$`;

/** Runs the deferred constraints and triggers now, with the role and the tenant of the code that has caused them. */
export const RUN_DEFERRED = 'set constraints all immediate';

/** Clears the state of a session that a rollback would take back too. The caller must then apply its own settings again. */
export const CLEAR_TRANSACTIONAL =
  'close all; reset session authorization; reset role; reset all; unlisten *; discard temp';

/** Returns the statements that clear the state of a session which outlives even a rollback, except for `DEALLOCATE`. */
export function clearLasting(): string {
  return `discard sequences; select pg_catalog.pg_advisory_unlock_all(), pg_catalog.setseed(${Math.random()})`;
}

/** `set constraints` takes all constraints of a name in a schema, and fails if one of them cannot be deferred. */
const INITIALLY_DEFERRED = `
  select format('%s.%I', connamespace::regnamespace, conname) as name
  from pg_constraint where not pg_is_other_temp_schema(connamespace) group by connamespace, conname
  having bool_or(condeferred) and bool_and(condeferrable) and has_schema_privilege(connamespace, 'usage')`;

/** Returns the statement that defers constraints again after `RUN_DEFERRED`, as a new transaction does. It may be empty. */
export async function readDeferral(connection: Connection): Promise<string> {
  const { rows } = await connection.query<{ name: string }>(INITIALLY_DEFERRED);
  return rows.length === 0 ? '' : `set constraints ${rows.map(({ name }) => name).join(', ')} deferred`;
}

/** Ids from 16384 on are not PostgreSQL's own. */
const PREPARING_FUNCTIONS = `select from pg_catalog.pg_proc where oid >= 16384 and prosrc ~* '\\mprepare\\M' limit 1`;

/** Whether a function of the database has the word `prepare` in its source. */
export async function hasPreparingFunction(connection: Connection): Promise<boolean> {
  return (await connection.query(PREPARING_FUNCTIONS)).rows.length > 0;
}
