import { expect, test } from '@jest/globals';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { findOrphan } from './pid-file.ts';

/**
 * Calls `look` while a fake PostgreSQL process runs in `folder`, and a `postmaster.pid` in the folder `named` has that
 * process's pid.
 */
async function served<T>(folder: string, named: string, look: () => T): Promise<T> {
  const server = spawn(process.execPath, ['-e', 'console.log("up"); setInterval(() => {}, 1000)'], {
    argv0: 'postgres',
    cwd: folder,
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  await once(server.stdout, 'data'); // Right after `spawn`, /proc may not have the process's command line yet.
  writeFileSync(path.join(named, 'postmaster.pid'), `${server.pid}\n${named}\n`);
  try {
    return look();
  } finally {
    server.kill('SIGKILL');
    await once(server, 'exit');
  }
}

test.each([
  ['its own', true],
  ["another folder's", false],
])('a pid file whose number belongs to %s server: is an orphan %s', async (_, own) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'pid-file-'));
  const pid = await served(own ? folder : tmpdir(), folder, () => findOrphan(folder));
  expect(pid !== undefined).toBe(own);
  rmSync(folder, { recursive: true });
});
