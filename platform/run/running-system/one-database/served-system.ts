import { configErrors } from '@tradewind/chassis/config.ts';
import { databaseOf } from '@tradewind/chassis/postgres/hosts.ts';
import { migrate } from '@tradewind/chassis/postgres/migrate.ts';
import { PERSONAL_KEYS } from '@tradewind/core/privacy/keys/port.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { startupErrors } from '@tradewind/host/errors.ts';
import { rethrowAsStartupError, withConnection } from '@tradewind/host/postgres/with-connection.ts';
import type { Environment } from '../local-config.ts';
import { checkServer } from './check-server.ts';
import { platformUrlOf, readOneDatabaseConfig, schemaFor, type OneDatabaseConfig } from './config.ts';

/** What the platform's schema says about the system that has been served there. */
export interface ServedSystem {
  system: string;
  hasMoved: boolean;
  /** Whether the keys of personal fields are in this database. */
  hasKeys: boolean;
}

const TABLES = 'select array(select tablename::text from pg_tables where schemaname = $1) as names';
const READ =
  'select system, moved is not null as "hasMoved", to_regnamespace($1) is not null as "hasKeys" from platform';

/**
 * Reads which system has been served in the platform's schema.
 * @throws CodedError `database-taken` if it is another system, or the schema is not Tradewind's
 */
export async function readServedSystem({ name }: System, config: OneDatabaseConfig): Promise<ServedSystem | undefined> {
  const refuse = (has: string, cure: string, note = ''): never => {
    const schema = `the schema ${config.DATABASE_SCHEMA} of ${databaseOf(config.DATABASE_URL)}`;
    throw startupErrors.error(
      'database-taken',
      `${schema} has ${has}: ${cure}give ${name} another DATABASE_SCHEMA${note}`,
    );
  };
  const served = await withConnection(platformUrlOf(config), async (connection) => {
    const tables = await connection.query<{ names: string[] }>({ text: TABLES, values: [config.DATABASE_SCHEMA] });
    const names = tables.rows[0]?.names ?? [];
    if (names.length > 0 && !names.includes('platform_migrations')) refuse("tables that are not Tradewind's", '');
    if (!names.includes('platform')) return undefined;
    return (await connection.query<ServedSystem>({ text: READ, values: [schemaFor(config, PERSONAL_KEYS)] })).rows[0];
  });
  if (!served || served.system === name) return served;
  const apart =
    '. Systems in two schemas exchange no commands and no events, so teams that work together must serve one file with all their services';
  return refuse(`the system ${served.system}, not ${name}`, `use the files of ${served.system}, or `, apart);
}

/**
 * Creates the platform's tables, and marks them as this system's. Of two systems at once, one wins.
 * @throws CodedError `database-taken` · `server-unreachable` (canRetry)
 */
export async function adoptDatabase(system: System, config: OneDatabaseConfig): Promise<void> {
  const url = platformUrlOf(config);
  await migratePlatform(url);
  await withConnection(url, (connection) =>
    connection.query({
      text: 'insert into platform (system) values ($1) on conflict do nothing',
      values: [system.name],
    }),
  );
  await readServedSystem(system, config);
}

/** @throws CodedError `server-unreachable` (canRetry) */
export async function migratePlatform(url: string): Promise<void> {
  await migrate({ url, folder: new URL('./migrations', import.meta.url), table: 'platform_migrations' }).catch(
    rethrowAsStartupError,
  );
}

/**
 * Checks that the environment names a database on which this system has been served.
 * @throws CodedError `config-invalid`, or as `readServedSystem`
 */
export async function findServedSystem(system: System, env: Environment) {
  const config = readOneDatabaseConfig(system, env);
  await checkServer(config);
  const served = await readServedSystem(system, config);
  if (!served)
    throw configErrors.error(
      'config-invalid',
      `DATABASE_URL: ${databaseOf(config.DATABASE_URL)} has no system in the schema ${config.DATABASE_SCHEMA}; \`tradewind serve\` creates one`,
    );
  return { config, served, url: platformUrlOf(config) };
}
