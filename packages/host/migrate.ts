import { readConfig } from '@tradewind/chassis/config.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { databaseVariable, hasParkingLot } from '@tradewind/core/services/access.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { migrate as migrateStore } from '@tradewind/event-store/postgres/migrate.ts';
import { migrate as migrateParking } from '@tradewind/log/parking/postgres/migrate.ts';
import { z } from 'zod';
import { processConfig } from './config.ts';
import { databasesConfigOf } from './declared-config.ts';
import { exitWithError } from './exit-with-error.ts';
import { admit } from './postgres/admission.ts';
import { checkFormat } from './postgres/pass-fence.ts';
import { createPortSchema } from './postgres/port-schema.ts';
import type { RunOptions } from './run.ts';
import { retryUntilOpen, createRetryWindow, type StartupRetryWindow } from './startup-retry.ts';
import { hasClosures, migrateClosures } from './tenants/closures.ts';

const { LOG_LEVEL, START_WITHIN_MS } = processConfig;
const settingsSchema = z.object({ LOG_LEVEL, START_WITHIN_MS });

/**
 * Migrates the databases of one service ahead of its start. Without this, the service migrates them when it starts.
 * It stops before the fence, so an earlier release goes on serving. Processes that migrate at the same time wait for each other. The process also waits for a server that does not
 * answer: SIGTERM ends that wait, but never a migration in flight. On failure, one line on standard error says why:
 * exit code 2 if another attempt would not help, otherwise 1.
 */
export async function runMigration(
  declared: DeclaredService,
  env: Record<string, string | undefined>,
  { locate }: Pick<RunOptions, 'locate'> = {},
): Promise<void> {
  const { name } = declared;
  try {
    const databases = readConfig(z.object(databasesConfigOf(declared)), env);
    const settings = readConfig(settingsSchema, env);
    const logger = systemLogger({ service: name, level: settings.LOG_LEVEL });
    const retryWindow = createRetryWindow(settings.START_WITHIN_MS, { clock, logger });
    await migrateService(declared, (variable) => databases[variable] ?? '', retryWindow);
    logger.info('migrated');
  } catch (error) {
    exitWithError(`${name}, migrating`, error, locate?.(error));
  }
}

/**
 * Migrates the databases of one service.
 * @param url returns the URL of a database, by the variable that names it.
 */
export function migrateService(
  declared: DeclaredService,
  url: (variable: string) => string,
  retryWindow: StartupRetryWindow,
): Promise<void> {
  const retry = (work: () => Promise<void>) => retryUntilOpen('PostgreSQL', work, retryWindow);
  const { clock, logger } = retryWindow;
  return admit({ declared, opener: 'migration', url, clock, logger, retry }, async () => {
    for (const { variable, migrate } of migrationsOf(declared, retryWindow)) {
      await retry(async () => void (await checkFormat(url(variable))));
      await migrate(url(variable));
    }
  });
}

/** Returns the migrations of a service in their order, each with the variable that names its database. */
export function migrationsOf(
  declared: DeclaredService,
  retryWindow?: StartupRetryWindow,
): { variable: string; migrate(url: string): Promise<void> }[] {
  const { needs, ports, tenants } = declared;
  const variable = 'DATABASE_URL';
  return [
    ...(needs.store ? [{ variable, migrate: needs.storeMigration ?? migrateStore }] : []),
    ...(hasParkingLot(declared) ? [{ variable, migrate: migrateParking }] : []),
    ...(hasClosures(declared) ? [{ variable, migrate: migrateClosures }] : []),
    ...ports.flatMap((port) => {
      const migrate = port.migrationFor?.(tenants, retryWindow) ?? port.migrate;
      if (!port.database || !migrate) return [];
      const inSchema = (url: string) => createPortSchema(declared, port, url).then(() => migrate(url));
      return [{ variable: databaseVariable(port), migrate: inSchema }];
    }),
  ];
}
