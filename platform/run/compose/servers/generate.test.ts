import { createHash, createHmac, pbkdf2Sync, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createServer, connect } from 'node:tls';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { sampleSystem } from '../../../../test/systems/sample-system.ts';
import { openPasswords, createScramVerifier, hashRabbitPassword, userNamesOf } from './accounts.ts';
import { generateServerFiles } from './generate.ts';
import { postgresStatements } from './postgres.ts';

const system = sampleSystem('orders');
const userNames = userNamesOf(system);
const NOW = Date.now();
const YEAR_MS = 365 * 86_400_000;
let folder: string;
beforeEach(() => {
  folder = path.join(mkdtempSync(path.join(tmpdir(), 'tradewind-')), 'compose');
});
afterEach(() => rmSync(path.dirname(folder), { recursive: true }));

const text = (name: string) => readFileSync(path.join(folder, name), 'utf8');
const all = () => Object.fromEntries(readdirSync(folder).map((name) => [name, text(name)]));

test("what is there and still good is kept, byte by byte; the folder is its owner's only", async () => {
  await generateServerFiles(system, folder, NOW);
  const first = all();
  await generateServerFiles(system, folder, NOW + 60_000);
  expect(all()).toEqual(first);
  expect(
    [folder, path.join(folder, 'passwords.json'), path.join(folder, 'ca-key.pem')].map(
      (file) => statSync(file).mode & 0o777,
    ),
  ).toEqual([0o700, 0o600, 0o600]);
});

test('certificates that end soon are made anew, by the same authority; those of another authority are too', async () => {
  await generateServerFiles(system, folder, NOW);
  const first = all();
  await generateServerFiles(system, folder, NOW + 2.2 * YEAR_MS);
  expect(text('ca.pem')).toBe(first['ca.pem']);
  for (const name of ['kafka.pem', 'rabbitmq.pem', 'postgres.pem']) expect(text(name)).not.toBe(first[name]);
  rmSync(path.join(folder, 'ca-key.pem'));
  const second = all();
  await generateServerFiles(system, folder, NOW + 2.2 * YEAR_MS);
  for (const name of ['ca.pem', 'kafka.pem']) expect(text(name)).not.toBe(second[name]);
});

test.each([['kafka'], ['rabbitmq'], ['postgres']])(
  'the certificate of %s is trusted by its names, under the authority and no other',
  async (name) => {
    await generateServerFiles(system, folder, NOW);
    const authority = new X509Certificate(text('ca.pem'));
    const certificate = new X509Certificate(text(`${name}.pem`));
    expect(certificate.verify(authority.publicKey)).toBe(true);
    expect([name, 'localhost', 'elsewhere'].map((host) => certificate.checkHost(host) !== undefined)).toEqual([
      true,
      true,
      false,
    ]);
    expect(certificate.checkIP('127.0.0.1')).toBe('127.0.0.1');
    expect([authority.ca, certificate.ca]).toEqual([true, false]);
    const server = createServer({ cert: text(`${name}.pem`), key: text(`${name}-key.pem`) }, (socket) => socket.end());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as { port: number };
    const trusting = connect({ host: '127.0.0.1', port, ca: text('ca.pem') });
    await once(trusting, 'secureConnect');
    expect(trusting.authorized).toBe(true);
    trusting.destroy();
    const [error] = (await once(connect({ host: '127.0.0.1', port }), 'error')) as [{ code: string }];
    expect(error.code).toBe('UNABLE_TO_VERIFY_LEAF_SIGNATURE');
    await new Promise((resolve) => {
      server.close(resolve);
    });
  },
);

test('each user has a password of its own on each server; a new user gets one beside those that are kept', async () => {
  await generateServerFiles(system, folder, NOW);
  const kept = JSON.parse(text('passwords.json')) as Record<string, string>;
  expect(new Set(Object.values(kept)).size).toBe(3 * userNames.length);
  const { 'kafka/orders': lost, ...others } = kept;
  writeFileSync(path.join(folder, 'passwords.json'), JSON.stringify(others));
  const passwords = openPasswords(folder, userNames);
  expect(passwords('kafka', 'orders')).toMatch(/^[0-9a-f]{48}$/);
  expect(passwords('kafka', 'orders')).not.toBe(lost);
  expect(passwords('postgres', 'orders')).toBe(kept['postgres/orders']);
});

test('servers are given no password that they can do without', async () => {
  const { passwords } = await generateServerFiles(system, folder, NOW);
  const files = text('definitions.json') + text('databases.sql');
  for (const user of userNames)
    for (const server of ['rabbitmq', 'postgres'] as const) expect(files).not.toContain(passwords(server, user));
});

test('what RabbitMQ and PostgreSQL keep proves the password', () => {
  const hash = Buffer.from(hashRabbitPassword('secret'), 'base64');
  expect(hash.subarray(4)).toEqual(createHash('sha256').update(hash.subarray(0, 4)).update('secret').digest());
  const [, iterations = '', salt = '', stored = ''] =
    /^SCRAM-SHA-256\$(\d+):([^$]+)\$([^:]+):/.exec(createScramVerifier('secret')) ?? [];
  const key = createHmac('sha256', pbkdf2Sync('secret', Buffer.from(salt, 'base64'), Number(iterations), 32, 'sha256'))
    .update('Client Key')
    .digest();
  expect(createHash('sha256').update(key).digest('base64')).toBe(stored);
});

test('a new service gets its users on servers that stand, and keeps its passwords while it is away', async () => {
  const grown = sampleSystem('orders', 'fraud-check');
  const before = await generateServerFiles(system, folder, NOW);
  const { passwords, definitionsDigest } = await generateServerFiles(grown, folder, NOW);
  expect(definitionsDigest).not.toBe(before.definitionsDigest);
  const statements = postgresStatements(grown, passwords, { roles: ['orders', 'ledger'], databases: ['orders'] });
  expect(statements.filter((each) => each.startsWith('create'))).toEqual([
    expect.stringMatching(/^create role "fraud_check" login /),
    'create database "fraud_check" owner "fraud_check";',
  ]);
  await generateServerFiles(system, folder, NOW);
  expect((await generateServerFiles(grown, folder, NOW)).definitionsDigest).toBe(definitionsDigest);
});

test("a service cannot have the administrator's name", () => {
  expect(() => userNamesOf(sampleSystem('admin'))).toThrow('the servers need the user name admin');
});
