import { fileURLToPath } from 'node:url';
import { PostgresClient, applySessionSettings } from './client.ts';
import { advanceSequences } from './sequences.ts';

export interface Migrations {
  url: string;
  /** The folder with the SQL files, which run in the order of their names. */
  folder: URL;
  /** The table that records which migrations have run. */
  table: string;
}

const silent = { info: () => undefined, warn: () => undefined, error: () => undefined };

/**
 * Runs the migrations that are missing. Processes that start at the same time wait for each other. The library gets our
 * own connection, because it would return before its own is closed, and an error on that would then end the process.
 * @throws the driver's error
 */
export async function migrate({ url, folder, table }: Migrations): Promise<void> {
  // The library is an ES module only, which Jest cannot load for a user's test that only imports a view.
  const { runner } = await import('node-pg-migrate');
  const dbClient = new PostgresClient({ url, queryTimeoutMs: 0 });
  dbClient.on('error', () => undefined);
  await dbClient.connect();
  try {
    await applySessionSettings(dbClient, { synchronous_commit: 'on' });
    await advanceOwnSequence(dbClient, table);
    await runner({
      dbClient,
      dir: fileURLToPath(folder),
      migrationsTable: table,
      direction: 'up',
      advisoryLockMode: 'wait',
      logger: silent,
    });
  } finally {
    await dbClient.end();
  }
}

/** The table of migrations numbers its rows. After a move that copied no sequences, the next row would collide. */
async function advanceOwnSequence(client: PostgresClient, table: string): Promise<void> {
  const name = `public.${client.escapeIdentifier(table)}`;
  const { rowCount } = await client.query('select where to_regclass($1) is not null', [name]);
  if (rowCount === 1) await advanceSequences(client, [{ table: name, column: 'id' }]);
}
