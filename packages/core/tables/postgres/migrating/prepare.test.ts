import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { inSchema } from '@tradewind/chassis/postgres/schema.ts';
import pg from 'pg';
import { waitUntil } from '../../../../../test/harness/wait-until.ts';
import { TablesBed } from '../../conformance/tables-bed.ts';

const PRICES = `create type size as enum ('s'); create table prices (tenant text, amount int); insert into prices values ('north', 12)`;
const CENTS = 'update prices set amount = amount * 100';
const BARE = '-- tradewind: no transaction\n';

let bed: TablesBed;
const start = (later: Record<string, string> = {}, strict = true) =>
  bed.start({ migrations: { 1: PRICES, ...later }, strict });
const amounts = async () => (await bed.ask('north', 'table prices order by amount')).map(({ amount }) => amount);
const indexes = () => bed.sql(`select indisvalid from pg_index where indrelid = 'tables.prices'::regclass`);
const said = (words: string) => waitUntil(words, async () => bed.warnings.join().includes(words));

beforeEach(async () => {
  bed = await TablesBed.open();
  await bed.becomeRole('nobypassrls', true);
  await start();
});
afterEach(() => bed.close());

async function holdPrices(): Promise<pg.Client> {
  const reader = await new pg.Client({ connectionString: bed.url, application_name: 'pg_dump' }).connect();
  bed.closing.push(() => reader.end());
  await reader.query('begin isolation level repeatable read; table tables.prices');
  return reader;
}

test("a migration's own begin, commit and rollback commit nothing", async () => {
  const sql = `BEGIN ISOLATION LEVEL SERIALIZABLE; set local tradewind.all_tenants = off; COMMIT; ${CENTS}; END;
    begin; delete from prices; rollback;
    alter table prices add currency text not null`;
  await expect(start({ 2: sql })).rejects.toThrow(/2 was rolled back.*null values \(line 3\)/);
  expect(await amounts()).toEqual([12]);
  await start({ 2: `${sql} default 'EUR'` });
  expect(await amounts()).toEqual([1200]);
});

test("temporary tables see a migration's own commits", async () => {
  const block = 'begin; create temp table a on commit drop as select 1; insert into b table a';
  await start({
    2: `create temp table b (n int) on commit delete rows; ${block}; commit; ${block}; update prices set amount = (select count(*) from b)`,
  });
  expect(await amounts()).toEqual([1]);
});

test('text that would be left out, or would look into another schema, is named', async () => {
  await expect(start({ 2: `-- Down migration: none\n${CENTS}` })).rejects.toThrow('ends at its comment');
  await start({ 2: `select from pg_tables where schemaname = 'public';\n-- +migrate Down\n${CENTS}` });
  expect([bed.warnings, await amounts()]).toEqual([[expect.stringContaining('current_schema()')], [12]]);
});

test('a commit that a new value of an enum needs is made, and what is before it runs once', async () => {
  const first = `${CENTS}; alter type size add value 'm'`;
  await expect(start({ 2: `${first}; select 'm'::size` })).rejects.toThrow(BARE.trim());
  const sql = `${first}; commit; select 'm'::size`;
  await expect(start({ 2: `${sql}; fail` })).rejects.toThrow('has made 1 of its commits');
  await expect(start({ 2: sql.replace('100', '10') })).rejects.toThrow('was edited');
  await expect(start({ 3: sql })).rejects.toThrow('2 has taken effect in part');
  await start({ 2: sql });
  expect(await amounts()).toEqual([1200]);
});

test("a migration is told of rows that a policy of the user's hides from it", async () => {
  const policy = { 2: 'create policy dear on prices as restrictive using (amount > 100)' };
  await expect(start({ ...policy, 3: CENTS })).rejects.toThrow('may hide rows of prices');
  await start({ ...policy, 3: `alter table prices no force row level security; ${CENTS}` });
  expect([await amounts(), await bed.ask('south', 'table prices')]).toEqual([[1200], []]);
});

test('a new database takes a history in which tenants came late', async () => {
  const migrations = {
    1: `create type size as enum ('s'); create table shirts (size size)`,
    2: `alter type size add value 'm'`,
    3: `insert into shirts values ('m'); alter table shirts add tenant varchar(9)`,
    4: `update shirts set tenant = 'north'`,
    5: 'alter table shirts alter tenant type text',
    6: `${BARE}create index concurrently on shirts (size)`,
  };
  await bed.start({ migrations }, { url: inSchema(bed.url, 'new') });
  expect([await bed.ask('north', 'select size from shirts'), await bed.ask('south', 'table shirts')]).toEqual([
    [{ size: 'm' }],
    [],
  ]);
});

test('a dump runs, and leaves none of its settings to the next migration', async () => {
  const dump = [
    '\\restrict abc',
    'SET lock_timeout = 0; SET transaction_timeout = 0; SET row_security = off;',
    `SELECT pg_catalog.set_config('search_path', '', false); CREATE SCHEMA "public";`,
    'CREATE EXTENSION IF NOT EXISTS "citext" WITH SCHEMA "public";',
    'CREATE TABLE "public"."names" ("tenant" "text", "name" "public"."citext" CHECK ("name" OPERATOR("public".=) "name"));',
    'COPY "public"."names" FROM stdin;\nnorth\t"public"."a"\n\\.',
    `INSERT INTO "public"."names" VALUES ('north', 'It is "public". Yes.');`,
    'COPY tables.prices (tenant, amount) FROM stdin;\nnorth\t7\n\\.',
    `INSERT INTO tables.prices VALUES ('north', 8);`,
    '\\unrestrict abc',
  ];
  await start({ 2: dump.join('\n'), 3: CENTS });
  expect(await amounts()).toEqual([700, 800, 1200]);
  expect(await bed.ask('north', 'select name from names')).toEqual([
    { name: '"public"."a"' },
    { name: 'It is "public". Yes.' },
  ]);
  expect(await bed.ask('south', 'table prices')).toEqual([]);
});

test('a migration runs once, however releases and rollbacks name it', async () => {
  const more = 'update prices set amount = amount + 1';
  await start({ 2: CENTS });
  await start({ '2/migration.sql': `-- Cents\r\n${CENTS}` });
  expect(bed.warnings).toEqual([expect.stringContaining('has run under the name 2')]);
  for (const release of [{ 2: more, 3: CENTS }, { 2: CENTS }, { 2: more, 3: CENTS }] as Record<string, string>[])
    await start(release);
  expect(await amounts()).toEqual([1201]);
  await start({ 2: more, 3: CENTS, 4: more });
  expect(await amounts()).toEqual([1202]);
});

test('a migration that was edited, or renamed and edited, is refused, and an empty one has not run', async () => {
  for (const text of ['-- Put your SQL below.', CENTS, `-- In cents.\n${CENTS}`]) await start({ 2: text });
  await expect(start({ 2: `${CENTS}0` }, false)).rejects.toThrow('2 was edited after it ran');
  await expect(start({ 3: `${CENTS}0` })).rejects.toThrow('3 may repeat a migration that has run and is missing (2)');
  await expect(start({ 2: 'select 1', 3: `${CENTS};` })).rejects.toThrow('2 was edited after it ran');
  await expect(start({ 2: '-- tradewind: edited\nselect 0', 3: `select 'M\uFFFDller'` })).rejects.toThrow(
    'save it as UTF-8',
  );
  await start({ 2: '', 3: 'select 1' });
  expect([bed.warnings, await amounts()]).toEqual([[], [1200]]);
  await start({ 4: 'select 2' }, false);
  expect(bed.warnings).toEqual([expect.stringContaining('is missing (2, 3)')]);
});

test('without a transaction, each statement runs once, and an index that has failed is gone', async () => {
  const sql = (key: string) =>
    `insert into prices values ('north', 13); create unique index concurrently if not exists one on prices (${key})`;
  await expect(start({ 2: sql('tenant') })).rejects.toThrow(BARE.trim());
  await expect(start({ 2: BARE + sql('tenant') })).rejects.toThrow('could not create unique index');
  await expect(start({ 2: BARE + sql('amount') })).rejects.toThrow('needs the column tenant');
  expect(await indexes()).toEqual([]);
  await Promise.all([1, 2].map(() => start({ 2: BARE + sql('tenant, amount') })));
  expect([await amounts(), await indexes()]).toEqual([[12, 13], [{ indisvalid: true }]]);
});

test('an index whose build was broken off is built again', async () => {
  const [reader, later] = [await holdPrices(), { 2: `${BARE}create index concurrently one on prices (amount)` }];
  const broken = start(later).catch((error) => error.code);
  await said('application pg_dump');
  await bed.sql(
    'select pg_terminate_backend(pid, 9000) from pg_stat_progress_create_index where datname = current_database()',
  );
  expect([await broken, await indexes()]).toEqual(['tables-unavailable', [{ indisvalid: false }]]);
  await reader.query('rollback');
  await start(later);
  expect(await indexes()).toEqual([{ indisvalid: true }]);
});

test('a migration that waits says for whom, lets the running release work and start, and can be stopped', async () => {
  const [reader, stop] = [await holdPrices(), new AbortController()];
  const migrations = { 1: PRICES, 2: `${CENTS}; alter table prices add note text` };
  const stopped = bed.start({ migrations }, { signal: stop.signal }).catch(String);
  const waiting = bed.start({ migrations });
  await said('application pg_dump');
  expect(bed.warnings.join()).toMatch(/the migration 2 waits for the process \d+ .* which holds tables.prices/);
  expect(await amounts()).toEqual([12]);
  await start();
  stop.abort();
  expect(await stopped).toContain('was stopped');
  await reader.query('rollback');
  await waiting;
  expect(await amounts()).toEqual([1200]);
});

test('services on one database share an extension, or are told how to', async () => {
  const open = (name: string, sql: string) => bed.start({ migrations: { 1: sql } }, { url: inSchema(bed.url, name) });
  const alike = `create extension if not exists pg_trgm; select 'a' % 'b'`;
  await Promise.all([open('desk', alike), open('yard', alike)]);
  await bed.sql('alter extension pg_trgm set schema desk__tables');
  await expect(open('shed', alike)).rejects.toThrow('alter extension pg_trgm set schema public');
});
