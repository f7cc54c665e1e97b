import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { NOTES, TablesBed } from '../../conformance/tables-bed.ts';
import { Inventory } from './inventory.ts';
import { KINDS } from './kinds.ts';
import { review } from './review.ts';

const counting = (how: string) =>
  `create function f() returns bigint language sql ${how} as 'select count(*) from notes'`;
const SERVER = 'create foreign data wrapper w; create server s foreign data wrapper w';
const trigger = (timing: string, body: string) => `
  create table t (tenant text, id int, notes int, foreign key (tenant, id) references notes on delete set null (id));
  create function f() returns trigger language plpgsql as 'begin ${body}; return new; end';
  create trigger g ${timing} update on t for each row execute function f()`;

/**
 * Each `CREATE` among the SQL commands of PostgreSQL's manual, with its verdict: `harmless`, `protected`, or the words by
 * which it is named as unsafe. A database and a tablespace hold no rows of this database by themselves.
 */
// prettier-ignore
const OBJECTS: [kind: string, sql: string, verdict: string][] = [
  ['access method', 'create access method m type table handler heap_tableam_handler', 'harmless'],
  ['aggregate', 'create aggregate total (int) (sfunc = int4pl, stype = int)', 'harmless'],
  ['cast', `create type e as enum ('a'); create cast (e as int) with inout`, 'harmless'],
  ['collation', 'create collation c from "C"', 'harmless'],
  ['collation of tenants', `create collation c (provider = icu, locale = '@colStrength=secondary', deterministic = false); create table t (tenant text collate c)`, 'takes different tenants for equal'],
  ['conversion', `create conversion c for 'LATIN1' to 'UTF8' from iso8859_1_to_utf8`, 'harmless'],
  ['domain', 'create domain d as int check (value > 0)', 'harmless'],
  ['event trigger', `create function f() returns event_trigger language plpgsql as 'begin end'; create event trigger e on sql_drop execute function f()`, 'the event trigger e'],
  ['extension of types', 'create extension citext; create extension pg_trgm schema public', 'harmless'],
  ['extension of another kind', 'create extension pageinspect schema public', 'the extension pageinspect'],
  ['foreign data wrapper', 'create foreign data wrapper w', 'the foreign data wrapper w'],
  ['foreign table', `${SERVER}; create foreign table t (tenant text) server s`, 'the foreign table t'],
  ['function', counting('stable'), 'harmless'],
  ['function that updates a column named role', `create function f() returns void language plpgsql as 'begin update notes set role = 1; end'`, 'harmless'],
  ["function with its owner's rights", counting('security definer'), 'protected'],
  ["function that needs its owner's rights", `create function public.f() returns bigint language sql security definer as 'select count(*) from notes, theirs'`, 'security invoker'],
  ['function with a tenant', counting('set tradewind.all_tenants = on'), 'its own role or tenant'],
  ['function that resets the role', `create function f() returns void language plpgsql as 'begin reset role; end'`, 'its own role or tenant'],
  ['function that is immutable', counting('immutable'), 'make it stable'],
  ['function with an argument named like a table', `create function f(notes int) returns int language sql immutable as 'select notes'`, 'harmless'],
  ['function that is leakproof', counting('leakproof'), 'is leakproof'],
  ['function in another language', `create function f(text) returns text language internal as 'pg_read_file_all'`, 'language internal'],
  ['index', 'create index on notes (id); create unique index on notes (id, tenant)', 'harmless'],
  ['index that is unique', 'create unique index i on notes (id)', 'the key i'],
  ['index that only includes the tenant', 'create unique index i on notes (id) include (tenant)', 'the key i'],
  ['index of an exclusion', 'create extension btree_gist; alter table notes add constraint i exclude using gist (tenant with <>, id with =)', 'the key i'],
  ['index on a random UUID', 'alter table notes add u uuid unique default gen_random_uuid()', 'harmless'],
  ['index on a derived UUID', 'create extension "uuid-ossp"; alter table notes add u uuid unique generated always as (uuid_generate_v5(uuid_ns_url(), id::text)) stored', 'the key notes_u_key'],
  ['language', 'create language l handler plpgsql_call_handler', 'harmless'],
  ['large object', 'select lo_create(0)', 'the large object'],
  ['large objects in a column', 'alter table notes add scan oid', 'use bytea'],
  ['materialized view', 'create materialized view public.v as table notes', 'the materialized view public.v'],
  ['operator', 'create operator === (leftarg = int, rightarg = int, function = int4eq)', 'harmless'],
  ['operator class and family', 'create operator class c for type int using hash as operator 1 =, function 1 hashint4(int)', 'harmless'],
  ['policy that restricts', 'create policy p on notes as restrictive using (id > 0)', 'harmless'],
  ['policy that permits', 'create policy p on notes using (true)', 'the policy p'],
  ['policy of ours, changed', 'alter policy tradewind_tenant on notes using (true)', 'since it was changed'],
  ['policy of ours, dropped', 'drop policy tradewind_tenant on notes; alter table notes disable row level security', 'protected'],
  ['procedure', `create procedure p() language sql security definer as 'delete from notes'`, 'protected'],
  ['publication', 'create publication p for table notes', 'the publication p'],
  ['role, user and group', 'create role reader_of_kinds; alter default privileges grant select on tables to reader_of_kinds', 'harmless'],
  ['rule', 'create rule r as on insert to notes do also delete from notes where id = 0', 'the rule r on notes'],
  ['schema', 'create schema s', 'harmless'],
  ['sequence', 'create sequence public.s', 'harmless'],
  ['server and user mapping', `${SERVER}; create user mapping for public server s`, 'the server s'],
  ['statistics', 'create statistics s on tenant, id from notes', 'harmless'],
  ['subscription', `create subscription s connection '' publication p with (connect = false, slot_name = none)`, 'the subscription s'],
  ['table', 'create unlogged table "T t" (tenant varchar(40))', 'protected'],
  ['table in another schema, made under a savepoint', `do $$ begin create schema s; create table s.t (tenant text); exception when others then end $$`, 'protected'],
  ['table as', 'create table public.t as table notes', 'protected'],
  ['table that inherits', 'create table public.t () inherits (notes)', 'protected'],
  ["table that inherits another program's", 'create table t () inherits (theirs)', 'shares its rows with public.theirs'],
  ['table that is temporary', 'create temp table t (id int)', 'harmless'],
  ['table without a tenant', 'create table public.t (id int)', 'the table public.t needs the column'],
  ['table with rows of nobody', 'create table public.t as select null::text as tenant', 'rows without a tenant'],
  ['table that has left the schema', 'alter table notes set schema public; alter table notes no force row level security', 'protected'],
  ["table of another program's, changed", 'alter table theirs add note text', 'the table public.theirs is changed'],
  ["table of another program's, referred to", 'alter table notes add foreign key (id) references theirs; insert into theirs values (1)', 'harmless'],
  ['foreign key without the tenant', 'alter table notes add serial serial unique, add parent int references notes (serial)', 'protected'],
  ['foreign key that can be deferred by name', 'alter table notes add serial serial unique, add parent int references notes (serial) deferrable', 'both sides'],
  ['foreign key that clears the tenant', 'create table t (tenant text, id int, foreign key (tenant, id) references notes on delete set null)', 'set null (COLUMN)'],
  ['text search', `create text search configuration c (copy = english); create text search template t (lexize = dsimple_lexize); create text search dictionary d (template = t);
    create text search parser p (start = prsd_start, gettoken = prsd_nexttoken, end = prsd_end, lextypes = prsd_lextype)`, 'harmless'],
  ['transform', 'create transform for int language sql (from sql with function prsd_lextype(internal))', 'harmless'],
  ['trigger of ours, disabled', 'alter table notes disable trigger all', 'protected'],
  ["trigger that changes its row in a key's action", trigger('before', 'new.notes = 0'), 'protected'],
  ["trigger that writes after a key's action", trigger('after', 'delete from notes'), 'protected'],
  ["trigger that writes within a key's action", trigger('before', 'delete from notes'), 'the trigger "g" on t'],
  ['type', `create type e as enum ('a'); create type public.c as (id int); create type r as range (subtype = time)`, 'harmless'],
  ['view', 'create view public.v as table notes', 'protected'],
  ["view of another program's table", 'create view v as table theirs', 'shares its rows with public.theirs'],
];

const keeping = { schema: 'tables', own: 'projections', role: undefined, isStrict: true, warn: () => undefined };
let bed: TablesBed;
beforeAll(async () => {
  bed = await TablesBed.open();
  await bed.start({ migrations: { NOTES } });
  await bed.sql('create table theirs (id int primary key, tenant text); set search_path = tables, public');
});
afterAll(() => bed.close());

test.each(OBJECTS)('%s', async (_, sql, verdict) => {
  const inventory = await Inventory.open(bed.admin, keeping);
  await inventory.addExisting();
  const after = async (statements: string[]) => {
    await bed.sql(statements.join(';'));
    await inventory.addWritten();
    return review(bed.admin, inventory, keeping);
  };
  try {
    const { statements, unsafe } = await after(['begin', sql]);
    const named = unsafe.map(({ text }) => text);
    expect(named.join() || (statements.length > 0 ? 'protected' : 'harmless')).toContain(verdict);
    expect((await after(statements)).statements).toEqual([]);
    // The comment that a message offers declares its object shared.
    const left = await after(named.flatMap((text) => text.split(', or else: ').slice(1)));
    expect(left.unsafe).toEqual(unsafe.filter(({ text }) => !text.includes(', or else: ')));
  } finally {
    await bed.sql('rollback');
  }
});

test('the catalogues of this server that have no verdict of their own are those that are meant to be unsafe', async () => {
  const all = await bed.sql(`select relname from pg_class c join pg_attribute on attrelid = c.oid and attname = 'oid'
    where relnamespace = 'pg_catalog'::regnamespace and relkind = 'r' order by 1`);
  const known = [...KINDS.examined, ...Object.keys(KINDS.partsOfTables), ...KINDS.harmless];
  expect(all.map(({ relname }) => relname).filter((name) => !known.includes(name))).toEqual([
    'pg_event_trigger',
    'pg_foreign_data_wrapper',
    'pg_foreign_server',
    'pg_largeobject_metadata',
    'pg_publication',
    'pg_subscription',
  ]);
});
