import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { schemaOf } from '@tradewind/chassis/postgres/schema.ts';
import { accessOf } from '@tradewind/core/services/access.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { horizonLevel } from '@tradewind/event-store/horizon.ts';
import { startupErrors } from '../errors.ts';
import { checkSettings } from './check-settings.ts';
import { checkOrphans } from './orphans.ts';
import { checkOwnership, claimOwnership, type ServiceDatabase } from './ownership.ts';
import { withAnyConnection } from './with-connection.ts';

const SLOW_MS = 10_000;

/** Who opens the database. A `tool`, such as a recovery, is checked as the service is, but leaves no mark. */
export type Opener = 'service' | 'migration' | 'tool';

interface Admission {
  declared: DeclaredService;
  opener: Opener;
  /** Returns the URL of a database, by the variable that names it. */
  url(variable: string): string;
  clock: Clock;
  logger: Logger;
  /** Whether stored data that the declaration would miss is only a warning. */
  servesAnyway?: boolean;
  /** Whether no other process can run the service meanwhile. */
  isAlone?: boolean;
  /** Repeats `work` while the server does not answer. */
  retry(work: () => Promise<void>): Promise<void>;
}

/**
 * Migrates or opens a service's storage by `open`, provided that its database is not another service's, and that
 * its declaration finds what is stored there.
 * @throws CodedError `database-taken` · `data-orphaned` · `server-refused` · `server-unreachable`, or what `open` throws
 */
export async function admit<T>(admission: Admission, open: () => Promise<T>): Promise<T> {
  const { declared, opener, clock, logger, retry, servesAnyway = false, isAlone = false } = admission;
  if (!accessOf(declared).databases['DATABASE_URL']) return open();
  const url = admission.url('DATABASE_URL');
  const inDatabase = (work: (database: ServiceDatabase) => Promise<void>) =>
    withAnyConnection(url, (connection) => work({ declared, url, connection }));
  await retry(() =>
    inDatabase(async (database) => {
      // A system on one database has checked that database already.
      if (schemaOf(url) === undefined) await checkSettings(database.connection, await isBlank(database), logger);
      const others = await checkOwnership(database);
      if (others.length > 0) logger.warn({ others }, 'the database has data of other services: check DATABASE_URL');
    }),
  );
  const cancel = clock.after(SLOW_MS, () =>
    logger.warn(
      `the database of ${declared.name} is not open yet: a migration may be running, or waiting for a long transaction such as a dump`,
    ),
  );
  const opened = await open().finally(cancel);
  await retry(() =>
    inDatabase(async (database) => {
      await checkRetentionStays(database);
      if (opener !== 'tool') await claimOwnership(database);
      if (opener !== 'migration')
        await checkOrphans(database, { logger, servesAnyway, isAlone, remembers: opener === 'service' });
    }),
  );
  return opened;
}

/** Without the option, a rebuild would read only what the log has left, and a recovery would take expired sagas for lost. */
async function checkRetentionStays({
  declared: { name, needs, retention },
  connection,
}: ServiceDatabase): Promise<void> {
  if (retention || !needs.store) return;
  const { rowCount } = await connection.query({
    text: 'select from levels where name = $1',
    values: [horizonLevel.nameOf()],
  });
  if (rowCount)
    throw startupErrors.error(
      'data-orphaned',
      `data of ${name} has expired, so it needs the option retention; to keep all from now on, write '3650d'`,
    );
}

async function isBlank({ connection }: ServiceDatabase): Promise<boolean> {
  const { rowCount } = await connection.query(
    `select from pg_tables where schemaname !~ '^(pg_|information_schema$)' limit 1`,
  );
  return rowCount === 0;
}
