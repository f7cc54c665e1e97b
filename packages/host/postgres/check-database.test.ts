import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { TLSSocket } from 'node:tls';
import { afterAll, expect, test } from '@jest/globals';
import { sql, testServer } from '../../../test/harness/database.ts';
import { certified } from '../../../test/fixtures/self-signed.ts';
import { checkDatabase } from './check-database.ts';

const { ca, ...identity } = await certified('db.example');
const folder = mkdtempSync(path.join(tmpdir(), 'check-database-'));
const authority = path.join(folder, 'ca.pem');
writeFileSync(authority, ca);

/** This server speaks PostgreSQL's protocol as far as the start of TLS, with a certificate for another host. */
const server = createServer((socket) => {
  socket.on('error', () => undefined);
  socket.once('data', () => {
    socket.write('S');
    new TLSSocket(socket, { isServer: true, ...identity }).on('error', () => socket.destroy());
  });
}).listen(0, '127.0.0.1');
await once(server, 'listening');

afterAll(() => {
  server.close();
  rmSync(folder, { recursive: true });
});

test.each([
  ['an unknown authority', '', /add sslrootcert=FILE to the URL/],
  ['a missing file', `&sslrootcert=${folder}/missing.pem`, /sslrootcert.* must name files/],
  ['an authority that the system lacks', '&sslrootcert=system', /add sslrootcert=FILE to the URL/],
  ['a safeguard that the driver lacks', '&gssencmode=require', /gssencmode=require is not supported; use sslmode/],
  ['another host name', `&sslrootcert=${authority}`, /use a host name that the certificate lists.*sslrootcert/],
])('TLS with %s is refused for good, with advice', async (_, more, advice) => {
  const url = `postgres://app@localhost:${(server.address() as AddressInfo).port}/app?sslmode=require${more}`;
  await expect(checkDatabase(url)).rejects.toMatchObject({
    code: 'server-refused',
    message: expect.stringMatching(advice),
  });
});

test('a server without a free connection is named as the cause, and is tried again', async () => {
  const url = new URL(await testServer());
  await sql(url.href, `create role crowded login password 'crowded' connection limit 0`);
  const checked = checkDatabase(Object.assign(new URL(url), { username: 'crowded', password: 'crowded' }).href);
  await expect(checked).rejects.toMatchObject({ canRetry: true, message: expect.stringContaining('max_connections') });
  await sql(url.href, 'drop role crowded');
});
