import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import pg from 'pg';
import { waitUntil } from '../../../../test/harness/wait-until.ts';
import { NOTES, TablesBed } from '../conformance/tables-bed.ts';
import type { TablesDefinition } from '../definition.ts';
import type { TableStore } from '../port.ts';

let bed: TablesBed;
beforeEach(async () => void (bed = await TablesBed.open()));
afterEach(() => bed.close());

const open = (definition: TablesDefinition<pg.Pool> = { migrations: { NOTES } }) => bed.start(definition);
const run = <Result>(store: TableStore<pg.Pool>, tenant: string | undefined, work: (db: pg.Pool) => Promise<Result>) =>
  store.transact('write', (transaction) => transaction.runFor(tenant, work));
const ask = async (store: TableStore<pg.Pool>, tenant: string | undefined, text: string) =>
  (await run(store, tenant, (db) => db.query(text))).rows;

describe('tenants', () => {
  test.each([
    ['superuser', false],
    ['bypassrls', true],
    ['nobypassrls', false],
  ])('stay apart for a role with %s, and a lookup by id uses the key', async (attribute, ownsDatabase) => {
    await bed.becomeRole(attribute, ownsDatabase);
    const view = 'create view seen as select * from notes';
    const store = await open({ migrations: { NOTES, view } });
    await ask(store, 'north', 'insert into notes (id) select generate_series(1, 20000)');
    await ask(store, 'south', 'insert into notes (id) values (1)');
    expect(await ask(store, 'south', 'select * from seen')).toEqual([{ tenant: 'south', id: 1 }]);
    expect(await ask(store, undefined, 'select * from notes')).toEqual([]);
    await expect(ask(store, 'south', `insert into notes values ('north', 0)`)).rejects.toThrow('row-level security');
    await bed.admin.query('analyze');
    const plan = await ask(store, 'north', 'explain select * from notes where id = 7');
    expect(JSON.stringify(plan)).toMatch(/Index Cond: \(\(tenant = [^"]*\(id = 7\)/);
    await open({ migrations: { NOTES, view, x: 'delete from notes where id > 1' } });
    expect(await store.transact('read', (each) => store.contentsIn(each).count(['notes']))).toBe(2);
  });

  test('refuse a role that bypasses the policy, and cannot change to another', async () => {
    await bed.becomeRole('bypassrls', false);
    await expect(open()).rejects.toThrow('bypasses row-level security');
  });

  test('refuse each migration that would mix them, which can then be corrected', async () => {
    for (const [first, fault] of [
      ['create table notes (id int)', 'needs the column "tenant'],
      ['create table notes (tenant text, id int primary key)', 'the key notes_pkey'],
      [`${NOTES}; create policy everybody on notes using (true)`, 'the policy everybody'],
      [`${NOTES}; create materialized view sums as select count(*) from notes`, 'sums can have no row-level security'],
      ['create tabel', 'the migration first was rolled back, and can be edited: syntax error'],
    ] as const)
      await expect(open({ migrations: { first } })).rejects.toMatchObject({
        code: 'tables-refused',
        message: expect.stringContaining(fault),
      });
    const shared = `create table lands as select 'fr' as code; comment on table lands is 'shared by all tenants'`;
    const store = await open({
      migrations: { first: `create table notes (tenant text, id serial primary key); ${shared}` },
    });
    expect(await ask(store, 'north', 'insert into notes default values returning id, (table lands) as code')).toEqual([
      { id: 1, code: 'fr' },
    ]);
  });
});

test('processes that start at once run the files of a folder once, as other tools have written them', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'tradewind-'));
  bed.closing.push(() => rmSync(folder, { recursive: true }));
  mkdirSync(path.join(folder, '10_later'));
  const files = {
    '2_notes.sql': `\uFEFF${NOTES};--> statement-breakpoint\r\n-- migrate:down\r\ndrop table notes;`,
    '2_notes.down.sql': 'drop table notes',
    '3_round_down.sql': 'drop table notes',
    '._2_notes.sql': 'no SQL',
    '10_later/migration.sql': Buffer.from(
      `\uFEFFBEGIN; insert into "public"."notes" values ('north', 1); COMMIT;`,
      'utf16le',
    ),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(folder, name), text);
  const definition = { migrations: pathToFileURL(folder), strict: false };
  const [store] = await Promise.all([open(definition), open(definition)]);
  expect(bed.warnings).toContainEqual(expect.stringContaining('3_round_down.sql does not run'));
  expect(await ask(store, 'north', 'select id from notes')).toEqual([{ id: 1 }]);
});

test('an ORM with connections of its own is refused', async () => {
  const own = new pg.Pool({ connectionString: bed.url });
  bed.closing.push(() => own.end());
  await expect(open({ migrations: {}, orm: () => own })).rejects.toThrow('made on the pool that it gets');
});

test('an inner transaction can be rolled back alone, and commits only with the outer one', async () => {
  const store = await open();
  const write = async (db: pg.Pool) => {
    const client = await db.connect();
    for (const [id, end] of ['COMMIT', 'rollback;'].entries())
      for (const text of ['BEGIN', `insert into notes (id) values (${id})`, end]) await client.query(text);
    client.release();
  };
  await expect(run(store, 'north', (db) => write(db).then(() => db.query('select 1 / 0')))).rejects.toThrow('division');
  await run(store, 'south', write);
  expect((await bed.admin.query('table tables.notes')).rows).toEqual([{ tenant: 'south', id: 0 }]);
});

test("a statement that comes late does not run in another tenant's transaction", async () => {
  const store = await open();
  const goOn = Promise.withResolvers<void>();
  const { late } = await run(store, 'north', async (db) => ({
    late: goOn.promise.then(() => db.query('table notes')),
  }));
  await run(store, 'south', () => (goOn.resolve(), expect(late).rejects.toThrow('after its handler had returned')));
});

test('a projection cannot fill a table whose rows are not its own', async () => {
  const tags = `create table tags (tenant text, id int, foreign key (tenant, id) references notes); insert into notes values ('north', 1)`;
  const store = await open({ migrations: { NOTES, tags } });
  const judge = (tables: string[], claimed: string[] = []) =>
    store.transact('read', (each) => store.contentsIn(each).findUnfit(tables, claimed));
  expect(await judge(['note'])).toContain('only these tables: notes, tags');
  expect(await judge(['notes'], ['notes'])).toContain('tags can have no foreign key');
  expect(await judge(['notes', 'tags'])).toContain('has rows already');
  expect(await judge(['notes', 'tags'], ['notes'])).toBeUndefined();
});

test('a write is noticed in any schema, and a read in none', async () => {
  await bed.admin.query('create table public.audit (id int); grant all on public.audit to public');
  const store = await open();
  const written = await store.transact('write', async (each) => {
    await each.runFor('north', (db) => db.query('insert into audit select id from notes'));
    return store.contentsIn(each).written();
  });
  expect(written).toEqual(['public.audit']);
});

test('a wrong statement is no outage, and a read-only server is one', async () => {
  const store = await open();
  await expect(run(store, 'north', (db) => db.query('select $1::int, $2::int', [1]))).rejects.toMatchObject({
    code: '08P01',
  });
  const writing = store.transact('read', (each) => each.runFor('north', (db) => db.query('delete from notes')));
  await expect(writing).rejects.toMatchObject({ code: '25006' });
  await store.transact('write', ({ connection }) => connection.query('set default_transaction_read_only = on'));
  await expect(ask(store, 'north', 'delete from notes')).rejects.toMatchObject({ code: 'tables-unavailable' });
});

test("no statement of the user's ends the transaction, or gets less isolation than it asks for", async () => {
  const store = await open();
  for (const [text, fault] of [
    ['begin; select 1; commit', 'each alone'],
    ['select 1; commit', 'multiple commands'],
    ['commit and chain', 'each alone'],
    ['/* from a tracer */ COMMIT -- done', 'does not exist'],
    ['start transaction isolation level serializable', 'for update'],
  ] as const) {
    const work = (db: pg.Pool) => db.query('insert into notes (id) values (1)').then(() => db.query(text));
    await expect(run(store, 'north', work)).rejects.toThrow(fault);
  }
  expect((await bed.admin.query('table tables.notes')).rows).toEqual([]);
});

test('the end of a transaction cancels its statement', async () => {
  const transaction = await (await open()).begin('write');
  const failure = transaction.runFor('north', (db) => db.query('select pg_sleep(20)')).catch(String);
  const sleeping = `select from pg_stat_activity where datname = current_database() and wait_event = 'PgSleep'`;
  await waitUntil('the statement runs', async () => (await bed.admin.query(sleeping)).rowCount === 1);
  await transaction.end();
  expect(await failure).toContain('due to user request');
});
