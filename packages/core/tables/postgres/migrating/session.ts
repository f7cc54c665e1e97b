import { toSettingsStatement } from '@tradewind/chassis/postgres/session-settings.ts';
import { SILENCE_LIMIT_MS, withStandardSettings, type SessionSettings } from '@tradewind/chassis/postgres/standard.ts';
import type pg from 'pg';
import { CLEAR_TRANSACTIONAL, DEALLOCATE } from '../session-state.ts';
import type { Keeping } from '../tenants/review.ts';
import { ALL_TENANTS, TENANT } from '../tenants/row-security.ts';

/** The connection on which a service's tables are migrated. */
export interface MigrationSession {
  client: pg.Client;
  keeping: Keeping;
  hasTenants: boolean;
  isDatabaseShared: boolean;
  /** How long a statement may wait for a lock, while the running release waits behind it. */
  lockTimeoutMs: number;
}

export const TABLE_SETTINGS = { synchronous_commit: 'on', row_security: 'on' };

/** Lets the server end a long statement, and free its locks, once the process has died. A server on Windows cannot. */
const NOTICE_DEATH = `do $$ begin set client_connection_check_interval = 1000; exception when invalid_parameter_value then end $$`;

export function migrationSettings(schema: string): SessionSettings {
  return {
    ...TABLE_SETTINGS,
    client_encoding: 'UTF8',
    idle_session_timeout: String(SILENCE_LIMIT_MS),
    search_path: `"${schema}", public`,
    [ALL_TENANTS]: 'on',
    [TENANT]: '',
  };
}

/**
 * Takes back what a migration has set, so that neither the next one nor our own statements depend on it.
 * @param what `settings` leaves the temporary tables to the next part of the same migration.
 */
export async function resetSession(session: MigrationSession, what: 'settings' | 'all'): Promise<void> {
  const settings = { ...migrationSettings(session.keeping.schema), lock_timeout: String(session.lockTimeoutMs) };
  const clear =
    what === 'all' ? `${CLEAR_TRANSACTIONAL}; ${DEALLOCATE}` : 'reset session authorization; reset role; reset all';
  await session.client.query(
    `${clear}; ${toSettingsStatement(withStandardSettings(settings), 'session')}; ${NOTICE_DEATH}`,
  );
}
