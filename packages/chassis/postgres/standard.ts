import type pg from 'pg';
// @ts-expect-error: the package has no types for this file.
import textParsers from 'pg-types/lib/textParsers.js';
import type { Connection } from './connection.ts';
import { toSettingsStatement } from './session-settings.ts';

/** PostgreSQL settings by name. */
export type SessionSettings = Record<string, string>;

/** The server ends a session whose client holds locks and is silent for this long. The manual promises this time. */
export const SILENCE_LIMIT_MS = 8_000;

/** The format of the databases that this release writes. Raise it with each change that the release before cannot bear. */
export const FORMAT = 17;

/** The setting by which a session tells the fence its format. */
export const FORMAT_SETTING = 'tradewind.format';

/** The setting that takes a session or a transaction past the fence. */
export const FENCE_PASS: SessionSettings = { [FORMAT_SETTING]: String(FORMAT) };

/**
 * The settings that the platform's SQL relies on, whatever the server, the database or the role have as defaults.
 * Statements have their time limits in the client. `default_transaction_read_only` is left alone, since that is how a
 * server says that it must take no writes.
 */
export const STATEMENT_SETTINGS: SessionSettings = {
  array_nulls: 'on',
  bytea_output: 'hex',
  DateStyle: 'ISO, MDY',
  exit_on_error: 'off',
  extra_float_digits: '1',
  IntervalStyle: 'postgres',
  lock_timeout: '0',
  quote_all_identifiers: 'off',
  standard_conforming_strings: 'on',
  statement_timeout: '0',
  TimeZone: 'UTC',
  transaction_timeout: '0',
  transform_null_equals: 'off',
  idle_in_transaction_session_timeout: String(SILENCE_LIMIT_MS),
};

/** The settings of a connection as a whole. With them, the server notices within 25 s that a client's machine is gone. */
export const CONNECTION_SETTINGS: SessionSettings = {
  idle_session_timeout: '0',
  tcp_keepalives_idle: '10',
  tcp_keepalives_interval: '5',
  tcp_keepalives_count: '3',
  tcp_user_timeout: '25000',
};

/** Applies the platform's settings, and then these, to the rest of a session. A setting that the server lacks is left out. */
export async function applyStandardSettings(connection: Connection, own: SessionSettings = {}): Promise<void> {
  await connection.query(toSettingsStatement(withStandardSettings(own), 'session'));
}

/** Returns all settings of a session of the platform's, with these above the standard ones. */
export function withStandardSettings(own: SessionSettings): SessionSettings {
  return {
    default_transaction_isolation: 'read committed',
    ...STATEMENT_SETTINGS,
    ...CONNECTION_SETTINGS,
    ...FENCE_PASS,
    ...own,
  };
}

type Parser = (text: string) => unknown;
const parsers = new Map<number, Parser>();
(textParsers as { init(register: (oid: number, parser: Parser) => void): void }).init((oid, parser) =>
  parsers.set(oid, parser),
);

/** The driver's own parsers. Those of `pg.types` are global, so an application in this process may have changed them. */
export const standardTypes: pg.CustomTypesConfig = { getTypeParser: (oid: number) => parsers.get(oid) ?? String };
