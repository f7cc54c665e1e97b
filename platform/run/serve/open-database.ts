import { configErrors } from '@tradewind/chassis/config.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { inSchema } from '@tradewind/chassis/postgres/schema.ts';
import { PERSONAL_KEYS } from '@tradewind/core/privacy/keys/port.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { startupErrors } from '@tradewind/host/errors.ts';
import { checkSettings } from '@tradewind/host/postgres/check-settings.ts';
import { withConnection } from '@tradewind/host/postgres/with-connection.ts';
import { retryUntilOpen, type StartupRetryWindow } from '@tradewind/host/startup-retry.ts';
import { embeddedDatabasesOf } from '../running-system/databases.ts';
import { abandonedDatabasesOf, judgeLeftDatabases, listSchemas } from '../running-system/left-databases.ts';
import { checkServer } from '../running-system/one-database/check-server.ts';
import { platformUrlOf, schemaFor, type OneDatabaseConfig } from '../running-system/one-database/config.ts';
import { connect, type ConnectOptions, type OneDatabase } from '../running-system/one-database/open.ts';
import { fenceOf } from '../running-system/one-database/pause.ts';
import { adoptDatabase, readServedSystem } from '../running-system/one-database/served-system.ts';

interface OpenOptions extends Pick<ConnectOptions, 'config' | 'keys' | 'watch'> {
  retryWindow: StartupRetryWindow;
}

/**
 * Connects a process that will serve a system, and creates the platform's own tables if they are missing. If the database is
 * refused, nothing has changed in it.
 * @throws CodedError `config-invalid` · `data-orphaned` · `database-taken` · `server-refused` · `server-unreachable`
 */
export async function openForServing(system: System, { retryWindow, ...options }: OpenOptions): Promise<OneDatabase> {
  const { config, keys } = options;
  const { logger } = retryWindow;
  const prepare = async () => {
    await checkServer(config);
    const served = await readServedSystem(system, config);
    if (served?.hasMoved)
      throw startupErrors.error(
        'database-left',
        'this system has left the database by `tradewind move`, and runs as services',
      );
    if (served?.hasKeys && keys !== 'in-database')
      throw configErrors.error(
        'config-invalid',
        `PERSONAL_KEYS_IN_DATABASE: must be true while the schema ${schemaFor(config, PERSONAL_KEYS)} has the keys. Copy them with \`tradewind personal-data\`, then drop it`,
      );
    await withConnection(platformUrlOf(config), (connection) => checkSettings(connection, !served, logger));
    await checkLeftSchemas(system, config, logger);
    await adoptDatabase(system, config);
  };
  await retryUntilOpen('PostgreSQL', prepare, retryWindow);
  const onUnprepared = () =>
    logger.warn(
      'the pooler does not keep prepared statements, which is slower: set its max_prepared_statements to 500',
    );
  return connect(system, { ...options, preconditions: fenceOf(config.DATABASE_SCHEMA), onUnprepared });
}

async function checkLeftSchemas(system: System, config: OneDatabaseConfig, logger: Logger): Promise<void> {
  const schemas = await listSchemas(platformUrlOf(config), config.DATABASE_SCHEMA);
  const names = {
    existing: schemas.filter((name) => name !== PERSONAL_KEYS),
    wanted: embeddedDatabasesOf(system),
    abandoned: abandonedDatabasesOf(system),
  };
  const urlOf = (name: string) => inSchema(config.DATABASE_DIRECT_URL ?? config.DATABASE_URL, schemaFor(config, name));
  for (const warning of await judgeLeftDatabases(names, urlOf)) logger.warn({ code: 'declaration-doubtful' }, warning);
}
