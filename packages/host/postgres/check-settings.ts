import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { startupErrors } from '../errors.ts';

/** `SQL_ASCII` converts nothing, so it keeps the bytes of any text. */
const WHOLE_ENCODINGS = ['UTF8', 'SQL_ASCII'];

const DESCRIBE = `
  select current_database() as database, current_setting('server_encoding') as encoding,
    current_setting('session_replication_role') = 'replica' as "skipsTriggers"`;

interface Described {
  database: string;
  encoding: string;
  skipsTriggers: boolean;
}

/**
 * Checks the settings of a database that a session cannot override.
 * @param isNew whether the system has no tables there yet. One that has may never need what the encoding lacks.
 * @throws CodedError `server-refused`
 */
export async function checkSettings(connection: Connection, isNew: boolean, logger: Logger): Promise<void> {
  for (const { database, encoding, skipsTriggers } of (await connection.query<Described>(DESCRIBE)).rows) {
    if (skipsTriggers)
      throw startupErrors.error(
        'server-refused',
        `the database ${database} runs no triggers, since session_replication_role is replica: reset that setting`,
      );
    if (WHOLE_ENCODINGS.includes(encoding)) continue;
    const fault = `the database ${database} has the encoding ${encoding}, in which searches and texts with other characters fail`;
    if (isNew)
      throw startupErrors.error('server-refused', `${fault}: create it with "encoding 'UTF8' template template0"`);
    logger.warn({ encoding }, `${fault}: dump it, and restore it into a database with the encoding UTF8`);
  }
}
