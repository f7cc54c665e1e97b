import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { configErrors } from '@tradewind/chassis/config.ts';
import { PostgresClient } from '@tradewind/chassis/postgres/client.ts';
import { startupErrors } from '@tradewind/host/errors.ts';
import { checkDatabase } from '@tradewind/host/postgres/check-database.ts';
import { withConnection } from '@tradewind/host/postgres/with-connection.ts';
import type { OneDatabaseConfig } from './config.ts';

const HEARD_WITHIN_MS = 3_000;
const OLDEST_VERSION = 15;

const DESCRIBE = `
  select current_setting('server_version_num')::int / 10000 as version, current_user as "user", current_database() as database,
    has_database_privilege(current_database(), 'create') or to_regnamespace($1) is not null as "mayCreate"`;

interface Server {
  version: number;
  user: string;
  database: string;
  mayCreate: boolean;
}

/**
 * Checks that the URLs lead to one database that a system can run on, and that the direct one has a session of its own.
 * Nothing is written.
 * @throws CodedError `config-invalid` · `server-refused` · `server-unreachable` (canRetry)
 */
export async function checkServer(config: OneDatabaseConfig): Promise<void> {
  const { DATABASE_URL: url, DATABASE_DIRECT_URL: direct } = config;
  for (const each of new Set([url, direct ?? url])) await checkDatabase(each);
  if (!(await isHeard(url, direct ?? url)))
    throw configErrors.error(
      'config-invalid',
      direct === undefined
        ? 'DATABASE_DIRECT_URL: is missing. DATABASE_URL gets no notifications, so it leads through a pooler in transaction mode: name the database without the pooler too'
        : 'DATABASE_DIRECT_URL: gets no notifications from DATABASE_URL, so it is another database, or leads through a pooler in transaction mode',
    );
  const { rows } = await withConnection(direct ?? url, (connection) =>
    connection.query<Server>({ text: DESCRIBE, values: [config.DATABASE_SCHEMA] }),
  );
  for (const server of rows) {
    const fault = findFault(server);
    if (fault) throw startupErrors.error('server-refused', fault);
  }
}

function findFault({ version, user, database, mayCreate }: Server): string | undefined {
  if (version < OLDEST_VERSION) return `PostgreSQL ${version} is too old: ${OLDEST_VERSION} or later is needed`;
  if (!mayCreate)
    return `${user} may not create schemas in ${database}: grant create on database ${database} to ${user}`;
  return undefined;
}

/** Whether a notification that is sent by one URL reaches a connection that listens by the other. */
async function isHeard(from: string, at: string): Promise<boolean> {
  const channel = `tradewind_${randomUUID().replaceAll('-', '')}`;
  const [sender, listener] = [open(from), open(at)];
  try {
    await Promise.all([sender.connect(), listener.connect()]);
    await listener.query(`listen ${channel}`);
    const { promise: heard, resolve } = Promise.withResolvers<boolean>();
    listener.once('notification', () => resolve(true));
    await sender.query(`notify ${channel}`);
    return await Promise.race([heard, once(AbortSignal.timeout(HEARD_WITHIN_MS), 'abort').then(() => false)]);
  } catch (cause) {
    throw startupErrors.error('server-unreachable', `PostgreSQL: ${(cause as Error).message}`, { cause });
  } finally {
    await Promise.all([sender.end(), listener.end()]);
  }
}

function open(url: string): PostgresClient {
  return new PostgresClient({ url, queryTimeoutMs: 10_000 }).on('error', () => undefined);
}
