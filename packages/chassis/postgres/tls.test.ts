import { expect, test } from '@jest/globals';
import { PostgresClient } from './client.ts';
import { withTlsChoice } from './tls.ts';

const FULL = { PGSSLMODE: 'verify-full' };

test.each([
  'postgres://app@localhost/app',
  'postgres://app@127.0.0.2:5432,[::1]:5432/app',
  'postgres:///app',
  'postgres://app@db.example/app?sslmode=disable',
  'postgres://app@db.example/app?ssl=true',
  'postgres://app@db.example/app?host=/run/postgresql',
  'postgres://app@%2Frun%2Fpostgresql/app',
])('%s needs no further choice', (url) => {
  expect(withTlsChoice(url, {})).toBe(url);
});

test.each([
  'postgres://app@db.example/app',
  'postgres://app@db.example/app?sslmode=',
  'postgres://app@localhost,10.0.0.7/app',
  'postgres://app@localhost/app?host=db.example',
  'postgres://app@127.0.0.1.example/app',
])('%s has no choice without PGSSLMODE', (url) => {
  expect(withTlsChoice(url, {})).toBeUndefined();
});

test.each([
  ['postgres://db.example/app', FULL, '?sslmode=verify-full'],
  ['postgres://localhost/app', { ...FULL, PGSSLROOTCERT: 'a b.pem' }, '?sslmode=verify-full&sslrootcert=a%20b.pem'],
  ['postgres://db.example/app', { ...FULL, PGSSLROOTCERT: 'system' }, '?sslmode=verify-full&sslrootcert='],
  ['postgres://db.example/app', { PGSSLROOTCERT: 'system' }, '?sslmode=verify-full&sslrootcert='],
  ['postgres://db.example/app?sslmode=require', { ...FULL, PGSSLROOTCERT: 'ca.pem' }, '&sslrootcert=ca.pem'],
  ['postgres://db.example/app?ssl=true', { PGSSLCERT: 'c', PGSSLKEY: 'k' }, '&sslcert=c&sslkey=k'],
  ['postgres://db.example/app?sslrootcert=a', { PGSSLMODE: 'disable', PGSSLROOTCERT: 'b' }, ''],
  ['postgres://localhost/app', { PGSSLROOTCERT: 'ca.pem', PGREQUIREAUTH: 'md5' }, '?require_auth=md5'],
  ['postgres://localhost/app?sslmode=disable', { PGSSLROOTCERT: 'system', PGCHANNELBINDING: 'require' }, ''],
  ['postgres://db.example/app', { PGSSLMODE: 'disable', PGSSLROOTCERT: 'ca.pem' }, '?sslmode=disable'],
  ['postgres://db.example/app?sslmode=disable', FULL, ''],
  ['postgres://localhost/app?host=/run', FULL, ''],
  ['postgres://localhost/app', { PGSSLMODE: 'prefer' }, ''],
])('%s with %j gets "%s"', (url, env, added) => {
  expect(withTlsChoice(url, env)).toBe(url + added);
});

test.each(['', 'sslmode=verify-full&', 'uselibpqcompat=true&sslmode=require&'])(
  "%ssslrootcert=system checks the host's name, and no variable replaces it",
  (given) => {
    const env = { PGSSLROOTCERT: 'ca.pem' };
    const chosen = withTlsChoice(`postgres://db.example/app?${given}sslrootcert=system`, env) ?? '';
    expect(chosen).toMatch(/[?&]sslmode=verify-full&sslrootcert=$/);
    expect(withTlsChoice(chosen, env)).toBe(chosen);
  },
);

test('a client without a choice opens no connection', async () => {
  const client = new PostgresClient({ url: 'postgres://app@db.invalid/app', queryTimeoutMs: 0 });
  await expect(client.connect()).rejects.toThrow('add sslmode=verify-full');
  await client.end();
});
