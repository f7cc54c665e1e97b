import { fileURLToPath } from 'node:url';
import { PostgresClient, applySessionSettings } from './client.ts';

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
