import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { Bed } from '../../../test/bed/bed.ts';
import { startManagedPostgres } from '../../../test/bed/managed-postgres.ts';
import { PostgresClient } from './client.ts';
import { parameterOf } from './hosts.ts';

/** Returns the version of TLS that the server reports for a new connection. */
async function connect(url: string): Promise<unknown> {
  const client = new PostgresClient({ url, queryTimeoutMs: 5_000 }).on('error', () => undefined);
  try {
    await client.connect();
    return (await client.query('select version from pg_stat_ssl where pid = pg_backend_pid()')).rows[0].version;
  } finally {
    await client.end();
  }
}

describe('a server with TLS and SCRAM', () => {
  const bed = new Bed('safeguards');
  let url: string;
  beforeAll(async () => void ({ url } = await startManagedPostgres(bed)), 60_000);
  afterEach(() => void delete process.env['PGSSLROOTCERT']);
  afterAll(() => bed.close());

  test('is trusted by PGSSLROOTCERT although the URL has sslmode', async () => {
    const withoutAuthority = url.replace(/&sslrootcert=.*/, '');
    await expect(connect(withoutAuthority)).rejects.toThrow('certificate');
    process.env['PGSSLROOTCERT'] = parameterOf(url, 'sslrootcert');
    expect(await connect(withoutAuthority)).toBe('TLSv1.3');
  });

  test.each([
    ['channel_binding=require', 'TLSv1.3'],
    ['require_auth=scram-sha-256', 'TLSv1.3'],
    ['require_auth=!password,!none', 'TLSv1.3'],
    ['ssl_max_protocol_version=TLSv1.2', 'TLSv1.2'],
    ['gssencmode=disable', 'TLSv1.3'],
  ])('takes %s', async (parameter, version) => {
    expect(await connect(`${url}&${parameter}`)).toBe(version);
  });

  test.each([
    ['require_auth=md5', 'does not allow'],
    ['require_auth=scram', 'must list'],
    ['channel_binding=required', 'must be disable'],
    ['ssl_min_protocol_version=1.3', 'must be one of'],
    ['ssl_min_protocol_version=TLSv1.3&ssl_max_protocol_version=TLSv1.2', /protocol/i],
    ['sslcrl=/dev/null', 'no revocation list'],
    ['sslcrldir=/lists', 'not supported'],
  ])('is refused with %s', async (parameter, reason) => {
    await expect(connect(`${url}&${parameter}`)).rejects.toThrow(reason);
  });
});

/** Encodes a server's message about the login, such as its request for a password. */
function toLoginMessage(code: number, rest = ''): Buffer {
  const message = Buffer.from(`R00000000${rest}`);
  message.writeInt32BE(message.length - 1, 1);
  message.writeInt32BE(code, 5);
  return message;
}

const ADMITTED = Buffer.concat([toLoginMessage(0), Buffer.from('Z\0\0\0\x05I')]);

test.each([
  ['asks for the password in clear', toLoginMessage(3)],
  ['asks for its MD5', toLoginMessage(5, 'salt')],
  ['asks for nothing', ADMITTED],
  ['breaks SCRAM off', Buffer.concat([toLoginMessage(10, 'SCRAM-SHA-256\0\0'), ADMITTED])],
])('a server that %s is refused, and gets no password', async (_, answer) => {
  let received = '';
  await using server = createServer((socket) => {
    socket.on('error', () => undefined).once('data', () => socket.write(answer));
    socket.on('data', (bytes) => (received += bytes.toString()));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `postgres://app:secret@127.0.0.1:${(server.address() as AddressInfo).port}/app`;

  await expect(connect(`${url}?channel_binding=require`)).rejects.toThrow('channel_binding=require needs');
  await expect(connect(`${url}?require_auth=scram-sha-256`)).rejects.toThrow('require_auth does not allow');
  expect(received).not.toMatch(/secret|md5/);
});
