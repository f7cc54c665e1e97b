import { existsSync, rmSync, statfsSync } from 'node:fs';
import path from 'node:path';
import { startPostgres } from '../platform/start/postgres/server.ts';
import { createFolder } from './bed/bed.ts';
import { compileCache } from './compile-cache.ts';

const MEMORY = '/dev/shm';
const ROOM_BYTES = 4e9;

function hasRoomInMemory() {
  const { bavail = 0, bsize = 0 } = existsSync(MEMORY) ? statfsSync(MEMORY) : {};
  return bavail * bsize > ROOM_BYTES;
}

/**
 * Starts one real PostgreSQL for all tests of a run; each test makes databases of its own (test/database.ts).
 * `POSTGRES_BIN` names the folder with the programs of another version.
 */
export default async function setUp() {
  // A zone with summer time and half an hour shows code that takes the zone of its process for UTC.
  process.env.TZ = 'America/St_Johns';
  const folder = createFolder('test');
  // The tests create and drop a database each. In memory and as a copy of files, that takes a sixth of the CPU.
  const data = hasRoomInMemory() ? createFolder('test', MEMORY) : folder;
  process.env.TRADEWIND_TEST_STRATEGY = data === folder ? 'wal_log' : 'file_copy';
  const bin = process.env.POSTGRES_BIN;
  const server = await startPostgres({
    folder: path.join(data, 'postgres'),
    say: () => undefined,
    ...(bin && { programs: { initdb: path.join(bin, 'initdb'), postgres: path.join(bin, 'postgres') } }),
    settings: { wal_compression: 'off' },
  });
  process.env.TRADEWIND_TEST_POSTGRES = server.url('postgres');
  process.env.TRADEWIND_TEST_FOLDER = folder;
  Object.assign(process.env, compileCache);
  // helm, promtool and kubeconform need a third less CPU when Go collects its garbage less often.
  process.env.GOGC ??= '400';
  globalThis.tradewindTestServer = server;
  // The folders also go after Ctrl-C, since one of them takes memory.
  process.once('SIGINT', () => server.stop().then(() => process.exit(130)));
  process.once('exit', () => [folder, data].forEach((each) => rmSync(each, { recursive: true, force: true })));
}
