import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, globSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { isProcessAlive } from '@tradewind/run/os/process-alive.ts';
import { findOrphan } from '@tradewind/run/start/postgres/pid-file.ts';
import { startPostgres } from '@tradewind/run/start/postgres/server.ts';
import { createFolder } from '../../../test/bed/bed.ts';
import { openUnwritable } from '../../../test/fixtures/unwritable.ts';

const MAIN = fileURLToPath(new URL('../start.ts', import.meta.url));

let folder: string;
let platform: ChildProcess;

beforeEach(() => {
  folder = createFolder('interrupted');
});

afterEach(() => {
  rmSync(folder, { recursive: true, force: true });
});

/** Starts the platform as a user does, in its own process group. */
function start(stderr: 'ignore' | 'pipe' | number = 'ignore'): void {
  platform = spawn(process.execPath, [MAIN], {
    detached: true,
    stdio: ['ignore', 'ignore', stderr],
    env: { ...process.env, NODE_OPTIONS: '', PORT: '0', DATA: folder },
  });
}

async function until(there: () => boolean): Promise<void> {
  for (let waited = 0; !there(); waited += 10) {
    if (waited > 60_000 || platform.exitCode !== null)
      throw new Error(`the platform ended (${platform.exitCode}), or took too long`);
    await sleep(10);
  }
}

const postgres = () => path.join(folder, 'postgres');

test('a platform that was killed while it made its data folder makes it anew', async () => {
  start();
  await until(() => globSync('postgres*/PG_VERSION', { cwd: folder }).length > 0);
  process.kill(-(platform.pid ?? 0), 'SIGKILL');
  await once(platform, 'exit');
  const server = await startPostgres({ folder: postgres(), say: () => undefined });
  await server.createDatabases(['whole']);
  await server.stop();
  expect(globSync('postgres.unfinished*', { cwd: folder })).toEqual([]);
}, 90_000);

const serverPid = () => Number(readFileSync(path.join(postgres(), 'postmaster.pid'), 'utf8').split('\n')[0]);
const served = () => existsSync(path.join(folder, 'platform.json'));

test('told to stop while it starts, it leaves neither PostgreSQL nor a lock behind', async () => {
  start();
  await until(() => existsSync(path.join(postgres(), 'postmaster.pid')));
  const pid = serverPid();
  platform.kill('SIGTERM');
  await once(platform, 'exit');
  expect({ code: platform.exitCode, postgres: isProcessAlive(pid), orphan: await findOrphan(postgres()) }).toEqual({
    code: 0,
    postgres: false,
    orphan: undefined,
  });
  expect(existsSync(path.join(folder, 'platform.lock'))).toBe(false);
}, 90_000);

test.each<[string, () => void]>([
  [
    'its terminal is closed',
    () => {
      platform.kill('SIGHUP');
      platform.kill('SIGHUP');
    },
  ],
  [
    'whoever read its output has gone',
    () => {
      platform.stderr?.destroy();
      process.kill(serverPid(), 'SIGKILL');
    },
  ], // The platform reports there that PostgreSQL died.
])(
  'where %s it ends in good order, and PostgreSQL with it',
  async (_, happen) => {
    start('pipe');
    await until(served);
    happen();
    await once(platform, 'exit');
    expect({
      code: platform.exitCode,
      orphan: await findOrphan(postgres()),
      lock: existsSync(path.join(folder, 'platform.lock')),
    }).toEqual({ code: 0, orphan: undefined, lock: false });
  },
  90_000,
);

test('killed, it takes PostgreSQL with it', async () => {
  start();
  await until(served);
  const pid = serverPid();
  platform.kill('SIGKILL');
  await once(platform, 'exit');
  for (let waited = 0; isProcessAlive(pid) && waited < 20_000; waited += 50) await sleep(50);
  expect(isProcessAlive(pid)).toBe(false);
}, 90_000);

test('started by npx, it ends when npx is told to', async () => {
  const env = { ...process.env, NODE_OPTIONS: '', PORT: '0', DATA: folder };
  platform = spawn('npx', ['tradewind', 'start'], { stdio: 'ignore', env });
  await until(served);
  const { pid } = JSON.parse(readFileSync(path.join(folder, 'platform.json'), 'utf8')) as { pid: number };
  platform.kill('SIGTERM');
  for (let waited = 0; isProcessAlive(pid) && waited < 20_000; waited += 50) await sleep(50);
  expect({ alive: isProcessAlive(pid), orphan: await findOrphan(postgres()) }).toEqual({
    alive: false,
    orphan: undefined,
  });
}, 90_000);

test('on a full disk it serves without what it cannot say, from a folder of any name', async () => {
  const outer = folder;
  folder = path.join(outer, 'a, "b"');
  const full = openUnwritable();
  start(full);
  closeSync(full);
  await until(served);
  platform.kill('SIGTERM');
  await once(platform, 'exit');
  folder = outer;
  expect(platform.exitCode).toBe(0);
}, 90_000);
