import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import pg from 'pg';
import { testDatabase } from '../../../../test/harness/database.ts';
import { PostgresPool, type PostgresPoolOptions } from '../pool.ts';
import { inSchema, renameSchemas } from '../schema.ts';
import { SharedPool, type SharedPoolOptions } from './pool.ts';

let database: Awaited<ReturnType<typeof testDatabase>>;
let admin: pg.Client;
let shared: SharedPool | undefined;

beforeAll(async () => {
  database = await testDatabase();
  admin = new pg.Client({ connectionString: database.url });
  await admin.connect();
  for (const schema of ['east', 'west', 'west__views'])
    await admin.query(`create schema ${schema}; create table ${schema}.things as select '${schema}' as name`);
  await admin.query('create table gate as select true as open');
});
afterEach(() => shared?.close().finally(() => (shared = undefined)));
afterAll(() => admin.end().then(() => database.drop()));

function share(options: Partial<SharedPoolOptions> = {}) {
  const pool = (shared = new SharedPool({ url: database.url, sessionUrl: database.url, connections: 1, ...options }));
  return (schema: string, own: Partial<PostgresPoolOptions> = {}) =>
    new PostgresPool({ url: pool.urlOf(schema), connections: 2, settings: {}, queryTimeoutMs: 5_000, ...own });
}

const WHO = {
  name: 'who',
  text: `select name, current_setting('synchronous_commit') as commits, pg_backend_pid() as pid from things`,
};

test('adapters take turns on one connection, each in its schema and with its settings', async () => {
  const open = share();
  const pools = [open('east', { settings: { synchronous_commit: 'off' } }), open('west')];
  const rows = await Promise.all([...pools, ...pools].map(async (pool) => (await pool.query(WHO)).rows[0]));
  const pid = rows[0]?.['pid'];
  const expected = [
    { name: 'east', commits: 'off', pid },
    { name: 'west', commits: 'on', pid },
  ];
  expect(rows).toEqual([...expected, ...expected]);
});

test('a transaction has the settings throughout, and leaves none in its session', async () => {
  const open = share();
  const ask = `select current_setting('work_mem') as memory`;
  const inside = await open('east', { settings: { work_mem: '123kB' } }).withConnection(async (connection) => {
    await connection.query('begin isolation level repeatable read');
    const { rows } = await connection.query({ name: 'memory', text: ask });
    await connection.query('commit');
    return rows;
  });
  expect(inside).toEqual([{ memory: '123kB' }]);
  expect((await open('west').query({ text: ask })).rows).toEqual([{ memory: '4MB' }]);
});

test("an adapter's further schemas are those of its service, also for another driver", async () => {
  const views = share()('west', { schemas: ['views'] });
  expect((await views.query({ text: 'select name from views.things' })).rows).toEqual([{ name: 'west__views' }]);
  const other = new pg.Client({ connectionString: shared?.urlOf('east') });
  await other.connect();
  expect((await other.query('select name from things').finally(() => other.end())).rows).toEqual([{ name: 'east' }]);
});

test('only the names of schemas are renamed', () => {
  const rename = renameSchemas(inSchema('postgres://h/d', 's'), ['log']);
  expect(rename(`create schema log; select backlog.id, t.log.x, 'log' from log.topics -- the log. And`)).toBe(
    `create schema s__log; select backlog.id, t.log.x, 'log' from s__log.topics -- the log. And`,
  );
});

test.each([
  ['prepared', { name: 'add', text: 'insert into things values ($1)', values: ['added'] }],
  ['plain', { text: `insert into things values ('added')` }],
])('a %s statement does not run unless the preconditions hold', async (_, statement) => {
  const east = share({ preconditions: [{ holds: '(select open from public.gate)', reason: 'it is shut' }] })('east');
  await admin.query('update gate set open = false');
  await expect(east.query(statement)).rejects.toMatchObject({ name: 'PreconditionFailed', message: 'it is shut' });
  await admin.query('update gate set open = true');
  await east.query(statement);
  expect((await admin.query(`delete from east.things where name = 'added'`)).rowCount).toBe(1);
});

test('where a prepared statement is lost, as behind a pooler that tracks none, statements go on without names', async () => {
  let told = 0;
  const east = share({ onUnprepared: () => (told += 1) })('east');
  await east.query(WHO);
  await east.query({ text: 'deallocate all' });
  expect((await east.query(WHO)).rows).toMatchObject([{ name: 'east' }]);
  expect((await east.query({ text: 'select from pg_prepared_statements' })).rowCount).toBe(0);
  expect(told).toBe(1);
});

test('a pool waits for its own connections while the server has no further one', async () => {
  const url = new URL(database.url);
  url.username = `limited_${process.pid}`;
  await admin.query(`create role ${url.username} login connection limit 1`);
  const east = share({ url: url.href, connections: 3 })('east', { connections: 3 });
  const slow = { text: 'select pg_backend_pid() as pid, pg_sleep(0.05)' };
  await east.query(slow);
  const pids = await Promise.all([1, 2, 3].map(async () => (await east.query(slow)).rows[0]?.['pid']));
  expect(new Set(pids).size).toBe(1);
});

describe('in a database whose default isolation level is SERIALIZABLE', () => {
  const LEVEL = { name: 'level', text: `select current_setting('transaction_isolation') as level` };
  const open = () =>
    share({
      url: `${database.url}${database.url.includes('?') ? '&' : '?'}options=-c%20default_transaction_isolation%3Dserializable`,
    })('east');

  test('statements and transactions run at READ COMMITTED', async () => {
    const east = open();
    const inside = await east.withConnection(async (connection) => {
      await connection.query('begin');
      return connection.query(LEVEL).finally(() => connection.query('commit'));
    });
    expect([...inside.rows, ...(await east.query(LEVEL)).rows]).toEqual(Array(2).fill({ level: 'read committed' }));
  });

  test('a statement that fails leaves its connection usable', async () => {
    const east = open();
    const { rows } = await east.query(WHO);
    await expect(east.query({ text: 'select 1 / $1', values: [0] })).rejects.toMatchObject({ code: '22012' });
    expect((await east.query(WHO)).rows).toEqual(rows);
  });
});
