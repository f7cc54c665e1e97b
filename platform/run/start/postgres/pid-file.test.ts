import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { chmodSync, copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { isServed } from './is-served.ts';
import { findOrphan } from './pid-file.ts';
import { startPostgres, type PostgresServer } from './server.ts';

// The usual temporary folder of macOS is too long for a socket.
const place = mkdtempSync('/tmp/pid-file-');
chmodSync(place, 0o755);
afterAll(() => rmSync(place, { recursive: true }));

describe.each([
  ['a socket', 'data', true],
  ['a port, since its path is long', 'd'.repeat(110), false],
])('a server that listens at %s', (_, name, hasSocket) => {
  const folder = path.join(place, name);
  const file = path.join(folder, 'postmaster.pid');
  let server: PostgresServer;
  beforeAll(async () => {
    server = await startPostgres({ folder, say: () => undefined });
  }, 60_000);
  afterAll(() => server.stop());
  const judge = async (at: string) => ({
    orphan: await findOrphan(at),
    served: await isServed(at, { port: server.port, hasSocket }),
  });

  test('is found by its folder', async () => {
    expect(await judge(folder)).toEqual({ orphan: server.pid, served: true });
  });

  test('is not found by a copy of its pid file', async () => {
    copyFileSync(file, path.join(place, 'postmaster.pid'));
    expect(await judge(place)).toEqual({ orphan: undefined, served: false });
  });

  test('is not mistaken for the program that has its pid later', async () => {
    const stale = readFileSync(file, 'utf8').replace(/^\d+/, String(process.pid));
    await server.stop();
    writeFileSync(file, stale);
    expect(await judge(folder)).toEqual({ orphan: undefined, served: false });
  });
});
