import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { tableErrors } from '../../errors.ts';

/** The setting that names the tenant of a transaction. */
export const TENANT = 'tradewind.tenant';
/** With this setting `on`, a transaction reaches the rows of all tenants. */
export const ALL_TENANTS = 'tradewind.all_tenants';
export const POLICY = 'tradewind_tenant';
/** The comment that exempts an object. It is in the database, so that the release before its migration knows it too. */
export const SHARED = 'shared by all tenants';
/** Every database has this role. It does not bypass row-level security, and only the database's owner is its member. */
export const PLAIN_ROLE = 'pg_database_owner';

export const CURRENT_TENANT = `nullif(current_setting('${TENANT}', true), '')`;
/** Both sides compare the column, so that an index which begins with it stays usable. */
export const CONDITION = `tenant = ${CURRENT_TENANT} or tenant >= case current_setting('${ALL_TENANTS}', true) when 'on' then '' end`;

/** Whether an expression, as the server prints it, is `CONDITION`. */
export function isCondition(printed: string): boolean {
  const essenceOf = (text: string) => text.toLowerCase().replaceAll(/::text|else null|[()\s]/g, '');
  return essenceOf(printed) === essenceOf(CONDITION);
}

const ROLE = `
  select rolname as name, rolsuper or rolbypassrls as bypasses, pg_has_role('${PLAIN_ROLE}', 'member') as "mayChange"
  from pg_roles where rolname = current_user`;

/**
 * Returns the role that the user's code must run as, if not the connection's own.
 * @throws CodedError `tables-refused`
 */
export async function chooseRole(connection: Connection): Promise<string | undefined> {
  const [role] = (await connection.query<{ name: string; bypasses: boolean; mayChange: boolean }>(ROLE)).rows;
  if (!role?.bypasses) return undefined;
  if (role.mayChange) return PLAIN_ROLE;
  throw tableErrors.error(
    'tables-refused',
    `the role ${role.name} bypasses row-level security: make it the owner of the database, or take BYPASSRLS from it`,
  );
}
