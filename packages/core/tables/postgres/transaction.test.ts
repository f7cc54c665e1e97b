import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { SharedPool } from '@tradewind/chassis/postgres/shared/pool.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import type pg from 'pg';
import { NOTES, TablesBed } from '../conformance/tables-bed.ts';

const MIGRATIONS = {
  1: `${NOTES}; create sequence numbers;
    create table tags (tenant text, id int, seen int, foreign key (tenant, id) references notes initially deferred);
    create function count_tags() returns trigger language plpgsql as 'begin update tags set seen = (select count(*) from tags); return null; end';
    create constraint trigger counts after insert on tags initially deferred for each row execute function count_tags()`,
};

/** What PostgreSQL's manual lists for `DISCARD ALL` and `SET`. Cached plans hold no rows, unless a function is wrongly immutable. */
// prettier-ignore
const SESSION_STATE = [
  ['a cursor', 'declare kept cursor with hold for table notes', `select name from pg_cursors where name <> ''`],
  ['a role', 'set role pg_read_all_data', 'select current_user'],
  ['a session user', 'set session authorization pg_read_all_data', 'select session_user'],
  ['a setting of ours', `set time zone 'Asia/Tokyo'`, `select current_setting('timezone') as zone, current_setting('statement_timeout') as limit`],
  ['a setting of the server', 'set work_mem = 77', 'show work_mem'],
  ['a local setting', 'set local work_mem = 77', 'show work_mem'],
  ["a setting of the user's", `select set_config('app.user', 'ada', false)`, `select concat(current_setting('app.user', true))`],
  ['the defaults of transactions', 'set session characteristics as transaction read only', 'show default_transaction_read_only'],
  ['a prepared statement', 'prepare kept as table notes', 'select name from pg_prepared_statements where from_sql'],
  ['a channel', 'listen kept', 'select pg_listening_channels()'],
  ['an advisory lock', 'select pg_advisory_lock(7)', `select from pg_locks where pid = pg_backend_pid() and objid = 7`],
  ['a temporary table', 'create temp table notes (secret text)', `select to_regclass('pg_temp.notes')`],
  ['the last value of a sequence', `select nextval('numbers')`, 'select lastval()'],
];

const sendAll = async (db: pg.Pool, ...texts: string[]) => {
  for (const text of texts) await db.query(text).catch(() => undefined);
};
const add = (id: number) => `insert into notes (id) values (${id})`;

describe.each(['its own pool', 'the pool of one database'])('on %s', (pool) => {
  let bed: TablesBed;
  const idsOf = async (tenant: string) => (await bed.ask(tenant, 'table notes order by id')).map(({ id }) => id);
  beforeAll(async () => {
    bed = await TablesBed.open();
    await bed.sql(`alter database ${bed.admin.database} set timezone = 'Europe/Oslo'`);
    const shared = new SharedPool({ url: bed.url, sessionUrl: bed.url, connections: 4 });
    bed.closing.push(() => shared.close());
    await bed.start({ migrations: MIGRATIONS }, pool === 'its own pool' ? {} : { url: shared.urlOf('desk') });
  });
  afterAll(() => bed.close());

  test.each(SESSION_STATE)('%s does not outlive its call', async (_, leave, probe) => {
    const poll = async (db: pg.Pool) => [
      (await db.query('select pg_backend_pid()')).rows,
      await db.query(probe).then(({ rows }) => rows, String),
    ];
    const clean = await bed.run('south', poll);
    const inBatch = await bed.store.transact('write', async (each) => {
      await each.runFor('north', (db) => db.query(leave));
      return each.runFor('north', poll);
    });
    expect([inBatch, await bed.run('south', poll)]).toEqual([clean, clean]);
    await expect(bed.run('north', (db) => db.query(leave).then(() => db.query('fail')))).rejects.toThrow('syntax');
    expect(await bed.run('south', poll)).toEqual(clean);
    await bed.run('north', (db) => sendAll(db, leave), 'read');
    expect(await bed.run('south', poll)).toEqual(clean);
  });

  test('neither does the seed of random(), and the settings of the platform stay', async () => {
    const draw = () => bed.ask('north', 'select setseed(0)').then(() => bed.ask('south', 'select random()'));
    expect(await draw()).not.toEqual(await draw());
    expect(await bed.ask('south', 'show timezone')).toEqual([{ TimeZone: 'UTC' }]);
    const { rows } = await bed.run('south', (db) => db.query('reset role').then(() => db.query('select user')));
    expect(rows).toEqual([{ user: 'pg_database_owner' }]);
  });

  test.each([
    ['prepare kept as table notes', []],
    [`do $$ begin execute 'PREPARE kept as table notes'; end $$`, []],
    ['select public.keep_statement()', []],
    [`do $$ begin execute 'prep' || 'are kept as select'; end $$`, [{ name: 'kept' }]],
  ])('late in a batch, %s leaves the next call %j, and nothing after the commit', async (text, left) => {
    const list = async (db: pg.Pool) => (await db.query('select name from pg_prepared_statements where from_sql')).rows;
    const keeping = `create function public.keep_statement() returns void language plpgsql as 'begin execute ''prepare kept as select''; end'`;
    await bed.sql(text.includes('keep_statement') ? keeping : 'drop function if exists public.keep_statement');
    const seen = await bed.store.transact('write', async (each) => {
      for (let calls = 0; calls < 20; calls += 1) await each.runFor('north', (db) => db.query('select'));
      await each.runFor('north', (db) => db.query(text));
      return each.runFor('south', list);
    });
    expect([seen, await bed.run('south', list)]).toEqual([left, []]);
  });

  test('a transaction that has begun for one tenant gives its first call only the rows of the tenant of that call', async () => {
    await bed.ask('first', add(1));
    const count = async (db: pg.Pool) => (await db.query('table notes')).rowCount;
    const first = { tenant: 'first' };
    expect(await bed.store.transact('read', (each) => each.runFor('second', count), first)).toBe(0);
    const afterOurs = await bed.store.transact(
      'step',
      (each) => each.connection.query('select').then(() => each.runFor('second', count)),
      { tenant: 'second' },
    );
    expect(afterOurs).toBe(0);
    expect(await bed.store.transact('read', (each) => each.runFor('first', count), first)).toBe(1);
  });

  test('deferred work runs at the end of each call of a batch, for its tenant', async () => {
    const tenants = [...'abcdefghijk'];
    await bed.store.transact('write', async (each) => {
      for (const tenant of tenants)
        await each.runFor(tenant, (db) => db.query('insert into tags (id) values (1)').then(() => db.query(add(1))));
    });
    for (const tenant of tenants) expect(await bed.ask(tenant, 'select seen from tags')).toEqual([{ seen: 1 }]);
    await expect(bed.ask('a', 'insert into tags (id) values (2)')).rejects.toMatchObject({ code: '23503' });
  });

  test.each([
    ['alone', [add(1), add(1), add(2), 'fail'], [1, 2]],
    ['before a rollback', [add(1), 'begin', add(2), add(1), 'rollback', add(3)], [1, 3]],
    ['before a commit', [add(1), 'begin', add(2), add(1), 'commit', add(3)], [1, 3]],
    ['in a transaction that is left open', [add(1), 'begin', add(2), add(1)], [1]],
    ['after a savepoint', [add(1), 'savepoint a', add(2), add(1), 'rollback to a', add(3), 'release a'], [1, 3]],
  ])('a step goes on after an error that it has caught %s', async (tenant, texts, ids) => {
    await bed.run(tenant, (db) => sendAll(db, ...texts));
    expect(await idsOf(tenant)).toEqual(ids);
  });

  test('a rollback that takes the write of another task with it fails the step', async () => {
    const both = (db: pg.Pool) => Promise.all([sendAll(db, 'begin', add(1), 'rollback'), db.query(add(2))]);
    await expect(bed.run('both', both)).rejects.toThrow('other statements ran beside it');
  });

  test('a step decides what a lock means, and a projection is tried again', async () => {
    await bed.ask('locked', add(1));
    await bed.run('locked', async (holder) => {
      await holder.query('table notes for update');
      const take = (db: pg.Pool) => db.query('table notes for update nowait');
      const busy = new Refusal('busy', 'Somebody has it.');
      expect(await bed.run('locked', (db) => take(db).catch(() => 'busy'))).toBe('busy');
      await expect(bed.run('locked', (db) => take(db).catch(() => Promise.reject(busy)))).rejects.toBe(busy);
      const outage = { code: 'tables-unavailable' };
      await expect(bed.run('locked', take)).rejects.toMatchObject(outage);
      await expect(bed.run('locked', (db) => take(db).catch(String), 'write')).rejects.toMatchObject(outage);
    });
  });

  test.each([
    ['2026-06-02T00:00:00.000Z', '2026-06-02'],
    ['2026-03-08T02:30:00.123Z', '2026-03-08'],
    ['1850-01-01T00:00:00.000Z', '1850-01-01'],
    ['-000143-03-15T01:00:00.000Z', '0144-03-15 BC'],
  ])('%s is written and read in UTC', async (text, day) => {
    const [at, midnight] = [new Date(text), new Date(text.replace(/T.*/, 'T00:00Z'))];
    expect(at.getTimezoneOffset()).not.toBe(0);
    const select = `select $1::date as day, $2::timestamp as at, $3::timestamp[] as ats, $4::date[] as days,
      (extract(epoch from $2) * 1000)::float8 as ms`;
    expect(await bed.ask('north', select, at, at, [[at, null]], [at])).toEqual([
      { day, at, ats: [[at, null]], days: [midnight], ms: at.getTime() },
    ]);
  });
});
