import { rmSync } from 'node:fs';
import path from 'node:path';
import { startPostgres } from '@tradewind/run/start/postgres/server.ts';
import { createFolder } from '../../test/bed/bed.ts';
import { staleIn, write } from '../docs-generator/stale.ts';
import { adapters } from './adapters.ts';
import { describeSchema } from './describe.ts';

const root = path.resolve(import.meta.dirname, '../..');
const schemas = await readSchemas();

if (process.argv.includes('--check')) {
  const stale = staleIn(root, schemas);
  for (const file of stale) console.error(`${file} is stale: run \`make docs\``);
  process.exitCode = stale.length > 0 ? 1 : 0;
} else {
  for (const file of write(root, schemas)) console.log(file);
}

/** Migrates an empty database for each adapter, on the embedded PostgreSQL. @returns each `schema.sql`, by its path */
async function readSchemas(): Promise<Map<string, string>> {
  await using cleanup = new AsyncDisposableStack();
  const scratch = cleanup.adopt(createFolder('schema'), (folder) => rmSync(folder, { recursive: true, force: true }));
  const server = await startPostgres({ folder: path.join(scratch, 'postgres'), say: () => undefined });
  cleanup.defer(() => server.stop());
  const files = new Map<string, string>();
  for (const [folder, migrate] of Object.entries(adapters)) {
    const database = `schema_${files.size}`;
    await server.createDatabases([database]);
    await migrate(server.url(database));
    files.set(`${folder}/schema.sql`, await describeSchema(server.url(database)));
  }
  return files;
}
