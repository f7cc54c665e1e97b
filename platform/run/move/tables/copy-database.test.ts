import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { applySessionSettings } from '@tradewind/chassis/postgres/client.ts';
import { inSchema } from '@tradewind/chassis/postgres/schema.ts';
import { FENCE_PASS } from '@tradewind/chassis/postgres/standard.ts';
import { prepareTables } from '@tradewind/core/tables/postgres/migrating/prepare.ts';
import { migrate } from '@tradewind/event-store/postgres/migrate.ts';
import { testDatabase } from '../../../../test/harness/database.ts';
import { Session } from '../session.ts';
import { copyDatabase } from './copy-database.ts';
import { findData, findNewWrite } from './find-writes.ts';
import { handOver, readMoveRecord, revokeHandOver, writeMoveRecord } from './move-record.ts';

const PLACE = { schema: 'old_inn', prefix: 'old_inn__' };

let databases: Awaited<ReturnType<typeof testDatabase>>[];
let source: Session;
let target: Session;
/** Two connections of the system that runs on the old database. */
let writer: Session;
let slowWriter: Session;

beforeAll(async () => {
  databases = await Promise.all([testDatabase(), testDatabase()]);
  const [from, to] = [databases[0]!.url, databases[1]!.url];
  source = await Session.open(from, 'read');
  target = await Session.open(to, 'write');
  writer = await Session.open(inSchema(from, PLACE.schema), 'write');
  slowWriter = await Session.open(inSchema(from, PLACE.schema), 'write');
  for (const each of [writer, slowWriter, target]) await applySessionSettings(each.client, FENCE_PASS);
});
afterAll(async () => {
  await Promise.all([source, target, writer, slowWriter].map((each) => each.close()));
  await Promise.all(databases.map((each) => each.drop()));
});
beforeEach(async () => {
  await writer.run('drop schema if exists old_inn, old_inn__live, own, theirs cascade; create schema old_inn');
  await target.run('drop schema if exists public, live, own, tradewind_move cascade; create schema public');
  await writeMoveRecord(target, { source: 'inn', move: 'first' });
});

const inBoth = (statements: string) => Promise.all([writer.run(statements), target.run(statements)]);

/** Runs a round. @returns the number of rows that it has copied */
async function round(): Promise<number> {
  let copied = 0;
  await copyDatabase({ source, target, onRows: (rows) => (copied += rows) }, 'inn', PLACE);
  return copied;
}

async function expectEqual(...tables: string[]): Promise<void> {
  for (const table of tables) {
    const read = (session: Session) => session.rows(`select to_jsonb(t)::text as row from ${table} t order by 1`);
    expect(await read(target)).toEqual(await read(writer));
  }
}

describe('tables that change', () => {
  beforeEach(async () => {
    await inBoth('create table guests (hotel text, id int, name text unique, primary key (hotel, id))');
    await writer.run(`insert into guests select 'h', n, 'guest ' || n from generate_series(1, 2000) n`);
    expect(await round()).toBe(2_000);
  });

  test('a round copies what was inserted, updated and deleted since the last, and little else', async () => {
    await writer.run(`
      insert into guests values ('h', 2001, E'tab\\t, line\\n and \\\\');
      update guests set name = null where id = 7;
      update guests set id = 5000 where id = 8;
      delete from guests where id % 300 = 0;
      update guests set name = 'guest 300' where id = 9`);
    // Another test's open transaction makes a round copy more rows, but never fewer.
    expect(await round()).toBeGreaterThanOrEqual(4);
    await expectEqual('guests');
    for (let tries = 0; (await round()) > 0; tries += 1) expect(await sleep(100, tries)).toBeLessThan(200);
    await writer.run('delete from guests where id = 1');
    expect(await round()).toBe(0);
    await expectEqual('guests');
  });

  test('a transaction that commits after a round is in the next, with its savepoints', async () => {
    await slowWriter.run(`begin; savepoint one; update guests set name = 'late' where id = 1; release one`);
    await writer.run(`update guests set name = 'early' where id = 2`);
    await round();
    await slowWriter.run('commit');
    await round();
    await expectEqual('guests');
  });

  test('a table that another has replaced is copied anew, although its rows are old', async () => {
    const create = (schema: string) =>
      `create schema ${schema}; create table ${schema}.rows (id int primary key, v text)`;
    const fill = (schema: string) => `insert into ${schema}.rows select n, '${schema}' from generate_series(1, 200) n`;
    await target.run(create('live'));
    await writer.run(['old_inn__live', 'aside'].flatMap((schema) => [create(schema), fill(schema)]).join(';'));
    await round();
    await writer.run('drop schema old_inn__live cascade; alter schema aside rename to old_inn__live');
    await round();
    expect(await target.rows('select distinct v from live.rows')).toEqual([{ v: 'aside' }]);
  });

  test('a failed round leaves the copy as it was, and a later one completes it', async () => {
    await target.run(`alter table guests add constraint picky check (name <> 'refused')`);
    await writer.run(`update guests set name = 'refused' where id = 1; delete from guests where id = 2`);
    await expect(round()).rejects.toThrow('picky');
    source = await Session.open(databases[0]!.url, 'read');
    target = await Session.open(databases[1]!.url, 'write');
    await applySessionSettings(target.client, FENCE_PASS);
    expect(await target.row('select count(*)::int from guests')).toEqual({ count: 2_000 });
    await target.run('alter table guests drop constraint picky');
    await round();
    await expectEqual('guests');
  });
});

test("a port's own tables keep their foreign keys, triggers, identities and generated columns", async () => {
  await inBoth(`
    create table rooms (id int generated always as identity primary key, beds int, places int generated always as (2 * beds) stored);
    create table beds (room int references rooms on delete cascade, at timestamptz, price float8, picture bytea);
    create table notes (said text);
    create function note() returns trigger language plpgsql as $$ begin insert into notes values ('added'); return null; end $$;
    create trigger note after insert on rooms for each row execute function note()`);
  await writer.run(`
    insert into rooms (beds) select 1 from generate_series(1, 150);
    insert into beds select id, now(), 0.1 + 0.2::float8, '\\x00ff' from rooms`);
  await round();
  await writer.run('update rooms set beds = 2 where id = 1');
  await round();
  await expectEqual('rooms', 'beds', 'notes');
  await inBoth('insert into rooms (beds) values (3); delete from rooms where id = 2');
  await expectEqual('rooms', 'beds', 'notes');
});

test("a schema that a port's own SQL has made is copied under its name, and an application's is not", async () => {
  await inBoth('create schema own; create table own.notes (id serial primary key)');
  await writer.run('insert into own.notes default values; create schema theirs; create table theirs.users as select 1');
  expect(await round()).toBe(1);
  await inBoth('insert into own.notes default values');
  await expectEqual('own.notes');
});

test.each([
  ['create table more (id int)', '', 'only the old database has the table public.more'],
  ['create table t (id int)', 'create table t (id int, b int)', 'only the new database has the column public.t.b'],
])('tables that differ are refused: %s', async (old, fresh, reason) => {
  await Promise.all([writer.run(old), target.run(fresh)]);
  await expect(round()).rejects.toThrow(`inn: ${reason}`);
});

describe('an event store', () => {
  const append = (session: Session, stream: string) =>
    session.run(`insert into events (stream, version, envelope) values ($1, 1, '{}')`, stream);
  const findWrite = async () => findNewWrite(target, (await readMoveRecord(target))!.handedOver!);

  beforeEach(async () => {
    await Promise.all([migrate(inSchema(databases[0]!.url, PLACE.schema)), migrate(databases[1]!.url)]);
    await writer.run(`
      insert into relay_leases values ('tasks', 'a process', 1, now() + interval '1 hour');
      insert into answers values ('ada', 'key', 'print', 200, '{}', '{}', 1);
      insert into levels values
        ('sagas:roster', 1, 0, 0, 0, '{"a process": {}}'),
        ('log:checkpoint', 1, 0, 0, 0, '{"marks": [], "identity": "old", "run": "old@1"}')`);
  });

  test('an event that commits after a later one is not skipped, and positions go on', async () => {
    await slowWriter.run('begin');
    await append(slowWriter, 'slow');
    await append(writer, 'quick');
    await Promise.all([round(), sleep(100).then(() => slowWriter.run('commit'))]);
    await round();
    await expectEqual('events', 'answers', 'key_digest_secret');
    expect(await target.row(`select nextval('positions')::int as next`)).toEqual({ next: 3 });
  });

  test('the hand-over leaves no trace of the old processes', async () => {
    await round();
    await handOver(target);
    expect(await target.rows('select from relay_leases')).toEqual([]);
    expect(await target.rows('select data from levels order by name')).toEqual([{ data: { marks: [] } }, { data: {} }]);
  });

  test('what migrations write is no data, but an answer is', async () => {
    expect(await findData(target)).toBeUndefined();
    await target.run(`insert into answers values ('bob', 'key', 'print', 200, '{}', '{}', 1)`);
    expect(await findData(target)).toBe('public.answers');
  });

  test('running and pruning are no new writes, but an event is; after going back, all is copied anew', async () => {
    await append(writer, 'old');
    await round();
    await handOver(target);
    await target.run(`
      insert into relay_leases values ('tasks', 'new', 1, now()); delete from answers;
      update levels set revision = 2 where name = 'sagas:roster'`);
    expect(await findWrite()).toBeUndefined();
    await append(target, 'new');
    expect(await findWrite()).toBe('public.events');
    await revokeHandOver(target);
    await round();
    await expectEqual('events', 'answers', 'levels');
  });
});

test("an owner copies all tenants of the user's tables, and is refused where another policy hides rows", async () => {
  const [from, to] = await Promise.all([testDatabase(), testDatabase()]);
  const username = `mover_${process.pid}`;
  await writer.run(`create role ${username} login`);
  for (const { url } of [from, to])
    await writer.run(`alter database ${new URL(url).pathname.slice(1)} owner to ${username}`);
  const [old = '', next = ''] = [from, to].map(({ url }) => Object.assign(new URL(url), { username }).href);
  const migrate = (url: string, more: Record<string, string>) =>
    prepareTables(
      { migrations: { a: 'create table notes (tenant text primary key)', ...more }, strict: false },
      { url, tenants: true },
    );
  await migrate(inSchema(old, PLACE.schema), { b: `insert into notes values ('north'), ('south')` });
  await migrate(inSchema(old, PLACE.schema), { renamed: `insert into notes values ('north'), ('south')` });
  await migrate(next, { renamed: 'select' });
  const route = {
    source: await Session.open(old, 'read'),
    target: await Session.open(next, 'write'),
    onRows: () => undefined,
  };
  try {
    await writeMoveRecord(route.target, { source: 'inn', move: 'first' });
    await copyDatabase(route, 'inn', PLACE);
    const read = () => route.target.rows('select tenant from tables.notes order by 1');
    expect([await read(), await route.target.transaction(read)]).toEqual([
      [],
      [{ tenant: 'north' }, { tenant: 'south' }],
    ]);
    await migrate(inSchema(old, PLACE.schema), { c: 'create policy few on notes as restrictive using (false)' });
    await expect(copyDatabase(route, 'inn', PLACE)).rejects.toThrow('may hide rows');
  } finally {
    await Promise.all([route.source.close(), route.target.close()]);
    await Promise.all([from.drop(), to.drop()]);
  }
});
