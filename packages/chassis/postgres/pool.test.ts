import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import pg from 'pg';
import { Registry } from 'prom-client';
import { testDatabase } from '../../../test/harness/database.ts';
import { watchConnections } from '../connections.ts';
import { systemClock } from '../system/clock.ts';
import { PostgresPool, type PostgresPoolOptions } from './pool.ts';

let database: { url: string; drop(): Promise<void> };
const ends: (() => Promise<unknown>)[] = [];

beforeAll(async () => {
  database = await testDatabase();
});

afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});
afterAll(() => database.drop());

function pool(options: Partial<PostgresPoolOptions> = {}): PostgresPool {
  const made = new PostgresPool({
    url: database.url,
    connections: 1,
    settings: { synchronous_commit: 'on' },
    queryTimeoutMs: 30_000,
    ...options,
  });
  ends.push(() => made.close());
  return made;
}

async function setting(of: PostgresPool, name: string): Promise<string | undefined> {
  return (await of.query<{ value: string }>({ text: 'select current_setting($1) as value', values: [name] })).rows[0]
    ?.value;
}

const processOf = async (of: PostgresPool) =>
  (await of.query<{ pid: number }>({ text: 'select pg_backend_pid() as pid' })).rows[0]?.pid;

function withOptions(options: string): string {
  const url = new URL(database.url);
  url.searchParams.set('options', options);
  return url.href;
}

test('options in the URL are applied, but never override our settings', async () => {
  const mixed = pool({ url: withOptions('-c search_path=elsewhere -c synchronous_commit=off') });
  expect([await setting(mixed, 'search_path'), await setting(mixed, 'synchronous_commit')]).toEqual([
    'elsewhere',
    'on',
  ]);
});

test('environment variables for another server change nothing', async () => {
  const others = {
    PGHOST: '127.0.0.1',
    PGPORT: '1',
    PGSSLNEGOTIATION: 'direct',
    PGOPTIONS: '-c search_path=elsewhere',
    PGCLIENTENCODING: 'LATIN1',
    PGUSER: 'nobody',
  };
  Object.assign(process.env, others);
  ends.push(async () => {
    for (const name of Object.keys(others)) Reflect.deleteProperty(process.env, name);
  });
  const ours = pool();
  expect([await setting(ours, 'search_path'), await setting(ours, 'client_encoding')]).toEqual([
    '"$user", public',
    'UTF8',
  ]);
});

test('a connection is kept after expected errors only', async () => {
  const one = pool({ expectedErrors: ['23505', '22'] });
  const fail = (text: string) =>
    one.query({ text }).then(
      () => 'done',
      (error: unknown) => (error as pg.DatabaseError).code,
    );
  await one.query({ text: 'create table taken (id int primary key); insert into taken values (1)' });
  const first = await processOf(one);
  expect([await fail('insert into taken values (1)'), await fail('select 1 / 0'), await processOf(one)]).toEqual([
    '23505',
    '22012',
    first,
  ]);
  expect(await fail('select from nothing')).toBe('42P01');
  const second = await processOf(one);
  expect(second).not.toBe(first);
  await expect(
    one.withConnection(async (client) => {
      await client.query('begin');
      await client.query('insert into taken values (1)');
    }),
  ).rejects.toMatchObject({ code: '23505' });
  expect(await processOf(one)).not.toBe(second);
});

test('a statement that takes too long fails, also in a transaction, and its connection is replaced', async () => {
  const hasty = pool({ queryTimeoutMs: 2_000 });
  const first = await processOf(hasty);
  await expect(
    hasty.withConnection(async (connection) => {
      await connection.query('begin');
      await connection.query('select pg_sleep(6)');
    }),
  ).rejects.toThrow('Query read timeout');
  expect(await processOf(hasty)).not.toBe(first);
});

test('a URL may allow statements more time', async () => {
  const url = new URL(database.url);
  url.searchParams.set('query_timeout', '30000');
  const patient = pool({ url: url.href, queryTimeoutMs: 1_500 });
  await expect(patient.query({ text: 'select pg_sleep(1.7)' })).resolves.toMatchObject({ rowCount: 1 });
});

test('the stack of an error names who sent the statement', async () => {
  const divideByZero = async () => void (await pool().query({ text: 'select 1 / 0' }));
  await expect(divideByZero()).rejects.toMatchObject({ stack: expect.stringContaining('divideByZero') });
});

test('errors of the server are recognised in any language', async () => {
  const { host, port } = new pg.Client({ connectionString: database.url });
  const server = createServer((client) => {
    const upstream = connect(`${host}/.s.PGSQL.${port}`);
    upstream.on('data', (answer) =>
      client.write(Buffer.from(answer.toString('latin1').replace('SERROR\0', 'SFEHLR\0'), 'latin1')),
    );
    client.on('data', (request) => upstream.write(request));
    for (const socket of [client, upstream])
      socket.on('error', () => undefined).on('close', () => [client, upstream].forEach((each) => each.destroy()));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  ends.push(async () => void server.close());
  const german = pool({
    url: `postgres://tradewind@127.0.0.1:${(server.address() as AddressInfo).port}${new URL(database.url).pathname}`,
  });
  const first = await processOf(german);
  await expect(
    german.query({ text: `do $$ begin raise exception using errcode = '40001'; end $$` }),
  ).rejects.toMatchObject({ severity: 'FEHLR', code: '40001' });
  expect(await processOf(german)).toBe(first);
});

test('connections are shown: those in use, those that are waited for, those that broke', async () => {
  const metrics = new Registry();
  const watched = pool({ watch: watchConnections(metrics) });
  const shown = async (line: string) => (await metrics.metrics()).includes(line);
  const terminated = watched.query({ text: 'select pg_terminate_backend(pg_backend_pid())' });
  const waiting = processOf(watched);
  expect(await shown('server_connections_awaited{server="postgres"} 1')).toBe(true);
  expect(await shown('server_connections_lost_total{server="postgres"} 0')).toBe(true);
  await expect(terminated).rejects.toThrow();
  await waiting;
  expect(await shown('server_connections_awaited{server="postgres"} 0')).toBe(true);
  expect(await shown('server_connections{server="postgres",state="idle"} 1')).toBe(true);
  expect(await shown('server_connections_lost_total{server="postgres"} 1')).toBe(true);
});

test('waiting for a busy connection may take longer than connecting', async () => {
  const busy = pool({ connectTimeoutMs: 1_000 });
  await processOf(busy);
  const slow = busy.query({ text: 'select pg_sleep(1.6)' });
  await expect(processOf(busy)).resolves.toEqual(expect.any(Number));
  await slow;

  const silent = createServer((socket) => socket.on('error', () => undefined).resume()).listen(0, '127.0.0.1');
  await once(silent, 'listening');
  ends.push(async () => void silent.close());
  const began = systemClock.now();
  await expect(
    processOf(
      pool({
        url: `postgres://nobody@127.0.0.1:${(silent.address() as AddressInfo).port}/none`,
        connectTimeoutMs: 200,
      }),
    ),
  ).rejects.toThrow();
  expect(systemClock.now() - began).toBeLessThan(10_000);
});
