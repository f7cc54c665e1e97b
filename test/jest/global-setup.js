import { once } from 'node:events';
import { existsSync, rmSync, statfsSync } from 'node:fs';
import { createServer } from 'node:net';
import path from 'node:path';
import { createFolder } from '../bed/bed.ts';
import { compileCache } from '../harness/compile-cache.ts';

const MEMORY = '/dev/shm';
const ROOM_BYTES = 4e9;

function hasRoomInMemory() {
  const { bavail = 0, bsize = 0 } = existsSync(MEMORY) ? statfsSync(MEMORY) : {};
  return bavail * bsize > ROOM_BYTES;
}

/** `POSTGRES_BIN` names the folder with the programs of another version. */
async function startServer(data) {
  const { startPostgres } = await import('../../platform/run/start/postgres/server.ts');
  const bin = process.env.POSTGRES_BIN;
  return startPostgres({
    folder: path.join(data, 'postgres'),
    say: () => undefined,
    ...(bin && { programs: { initdb: path.join(bin, 'initdb'), postgres: path.join(bin, 'postgres') } }),
    settings: { wal_compression: 'off' },
  });
}

/**
 * Offers one real PostgreSQL to all tests of a run; each test makes databases of its own (test/harness/database.ts). The server
 * starts when the first test asks for its URL, on a socket of this process.
 */
export default async function setUp() {
  // A zone with summer time and half an hour shows code that takes the zone of its process for UTC.
  process.env.TZ = 'America/St_Johns';
  const folder = createFolder('test');
  // The tests create and drop a database each. In memory and as a copy of files, that takes a sixth of the CPU.
  const data = hasRoomInMemory() ? createFolder('test', MEMORY) : folder;
  process.env.TRADEWIND_TEST_STRATEGY = data === folder ? 'wal_log' : 'file_copy';
  let starting;
  const asked = createServer((socket) => {
    socket.on('error', () => undefined);
    (starting ??= startServer(data)).then((server) => server.url('postgres'), String).then((text) => socket.end(text));
  });
  process.env.TRADEWIND_TEST_SOCKET = path.join(folder, 'ask');
  await once(asked.unref().listen(process.env.TRADEWIND_TEST_SOCKET), 'listening');
  process.env.TRADEWIND_TEST_FOLDER = folder;
  Object.assign(process.env, compileCache);
  // helm, promtool and kubeconform need a third less CPU when Go collects its garbage less often.
  process.env.GOGC ??= '400';
  const stop = async () => (await starting?.catch(() => undefined))?.stop();
  globalThis.tradewindTestServer = { stop };
  // The folders also go after Ctrl-C, since one of them takes memory.
  process.once('SIGINT', () => stop().then(() => process.exit(130)));
  process.once('exit', () => [folder, data].forEach((each) => rmSync(each, { recursive: true, force: true })));
}
