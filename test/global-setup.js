import { mkdtempSync, chmodSync } from 'node:fs';
import path from 'node:path';
import { startPostgres } from '../platform/start/postgres/server.ts';
import { compileCache } from './compile-cache.ts';

/**
 * Starts one real PostgreSQL for all tests of a run; each test makes databases of its own (test/database.ts).
 * `POSTGRES_BIN` names the folder with the programs of another version.
 */
export default async function setUp() {
  // A zone with summer time and half an hour shows code that takes the zone of its process for UTC.
  process.env.TZ = 'America/St_Johns';
  const folder = mkdtempSync('/var/tmp/tradewind-test-');
  chmodSync(folder, 0o755);
  const bin = process.env.POSTGRES_BIN;
  const server = await startPostgres({
    folder: path.join(folder, 'postgres'),
    say: () => undefined,
    ...(bin && { programs: { initdb: path.join(bin, 'initdb'), postgres: path.join(bin, 'postgres') } }),
    settings: { max_connections: '200' },
  });
  process.env.TRADEWIND_TEST_POSTGRES = server.url('postgres');
  process.env.TRADEWIND_TEST_FOLDER = folder;
  Object.assign(process.env, compileCache);
  // helm, promtool and kubeconform need a third less CPU when Go collects its garbage less often.
  process.env.GOGC ??= '400';
  globalThis.tradewindTestServer = { server, folder };
}
