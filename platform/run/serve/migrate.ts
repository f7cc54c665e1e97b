import { readConfig } from '@tradewind/chassis/config.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { openKeyStore } from '@tradewind/core/privacy/keys/open.ts';
import { accessOf } from '@tradewind/core/services/access.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { migrateService } from '@tradewind/host/migrate.ts';
import { migrate as migrateLog } from '@tradewind/log/postgres/migrate.ts';
import { migrateTasks } from '@tradewind/tasks/postgres/migrate.ts';
import { requireDatabaseUrl } from '../running-system/brokers.ts';
import type { Environment } from '../running-system/local-config.ts';
import { readOneDatabaseConfig } from '../running-system/one-database/config.ts';
import { serveSchema } from './config.ts';
import { placeKeys } from './keys.ts';
import { openForServing } from './open-database.ts';

/**
 * Brings the tables of a system up to date and starts no service, for a host that has a step before each release.
 * @throws CodedError, with one line for a user
 */
export async function migrateSystem(system: System, env: Environment, signal: AbortSignal): Promise<void> {
  const config = readOneDatabaseConfig(system, env);
  const { LOG_LEVEL, START_WITHIN_MS } = readConfig(serveSchema, env);
  const logger = systemLogger({ level: LOG_LEVEL });
  const retryWindow = { clock, logger, signal, until: clock.elapsed() + START_WITHIN_MS };
  const database = await openForServing(system, { config, keys: placeKeys(system, env), retryWindow });
  const urlOf = (name = '') => requireDatabaseUrl(database.reach.databases, name);
  try {
    await migrateLog(urlOf('brokers'));
    await migrateTasks(urlOf('brokers'));
    const { personalKeys } = database.reach;
    const needsKeys = config.PERSONAL_KEYS_IN_DATABASE === 'true' && system.services.some(({ personal }) => personal);
    if (personalKeys && needsKeys) await (await openKeyStore(personalKeys)).close();
    for (const each of system.services)
      await migrateService(each, (variable) => urlOf(accessOf(each).databases[variable]), retryWindow);
  } finally {
    await database.close();
  }
}
