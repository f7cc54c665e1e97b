import * as fc from 'fast-check';
import { ROLES } from '../../../packages/core/tables/conformance/tables-bed.ts';

const columns = '(tenant text, id serial primary key, ref int, n int)';
export const FIRST_MIGRATION = `
  create table a ${columns}; create table b ${columns}; create view seen as select 0 as n;
  create function total() returns bigint language sql as 'select 0';
  create function report() returns bigint language plpgsql as 'begin return total(); end'`;

const one = fc.constantFrom;
/** Draws a text with one value of each list. `@` becomes a name that no other migration has. */
const text = (fixed: TemplateStringsArray, ...choices: (string | number)[][]) =>
  fc.tuple(...choices.map((each) => one(...each))).map((drawn) => String.raw({ raw: fixed }, ...drawn));

const SCHEMAS = ['', 'public.'];
const ACTIONS = ['', 'on delete cascade', 'on delete set null'];
const SUM = 'update a set n = (select count(*) from b)';
const TRIGGER = `create function @() returns trigger language plpgsql set search_path from current as 'begin ${SUM}; return coalesce(new, old); end'`;
const replacing = (table: string) =>
  text`create table ${SCHEMAS}@ ${[columns]} ${['', 'partition by hash (id); create table @_0 partition of @ for values with (modulus 1, remainder 0)']};
    ${[`insert into @ table ${table}; drop table ${table} cascade; alter table @ rename to ${table}`]}`;

/** Whether a migration fails never depends on the rows, which a migration may read for all tenants. */
const migration = fc.oneof(
  replacing('a'),
  replacing('b'),
  text`update b set ref = null; commit; alter table b add foreign key (ref) references a ${ACTIONS} ${['', '', 'initially deferred', 'deferrable']}`,
  text`update b set ref = null; commit; create unique index on a (tenant, id); alter table b add foreign key (tenant, ref) references a (tenant, id) on delete cascade`,
  text`${[TRIGGER]}; create constraint trigger @ after insert or delete on b initially deferred for each row execute function @()`,
  text`${[TRIGGER]}; create trigger @ ${['before', 'after']} insert or delete on b for each ${['row', 'statement']} execute function @()`,
  fc.oneof(
    text`drop view if exists seen; create ${['', '', 'materialized']} view ${SCHEMAS}seen as select n from a`,
    text`create or replace function total() returns bigint language sql ${['stable', 'immutable', 'security definer', 'set tradewind.all_tenants = on']} as 'select sum(n) from a'`,
    text`create rule @ as on ${['insert', 'delete']} to b do also update a set n = n + 1`,
  ),
  fc.oneof(
    text`alter table ${['a', 'b']} ${['disable row level security', 'no force row level security', 'disable trigger user', 'set schema public']}`,
    text`${['create policy @', 'alter policy tradewind_tenant', 'create policy @']} on a ${['', 'as restrictive']} using (n < 3)`,
    text`create unique index on a (n) ${['', 'include (tenant)']}`,
  ),
);

const release = fc
  .tuple(fc.array(migration, { minLength: 1, maxLength: 3 }), one([], [], ['select 1 / 0']))
  .map((each) => each.flat());

/** A sequence would give the tenants different ids, so each has its own. It may refer to any. */
function statementOf(ids: number[]) {
  const any = [1, 2, 3, 4];
  return fc.oneof(
    text`insert into a (id, n) values (${ids}, ${any}) returning n`,
    text`insert into b (id, ref) values (${ids}, ${[...any, 'null']})`,
    text`${['update b set ref =', 'update b set ref =', 'update a set n =', 'delete from a where id =', 'delete from b where id <>']} ${any}`,
    one(
      ...['table seen order by n', 'select report()', 'truncate b', 'reset role'],
      ...['create temp table kept as table a', 'table kept order by id'],
      ...['declare held cursor with hold for table a order by id', 'fetch all held'],
      `select concat(current_setting('app.n', true)), set_config('app.n', (select count(*) from a)::text, false)`,
    ),
  );
}

const callOf = (tenant: string, ids: number[]) =>
  fc.record({ tenant: one(tenant), statements: fc.array(statementOf(ids), { minLength: 1, maxLength: 4 }) });
const batch = fc.array(fc.oneof(callOf('north', [1, 2]), callOf('south', [3, 4])), { minLength: 1, maxLength: 3 });
const round = fc.record({ release, batches: fc.array(batch, { minLength: 6, maxLength: 10 }) });

/** Releases, each followed by transactions in which two tenants work. */
export const story = fc.record({ role: one(...ROLES), rounds: fc.array(round, { minLength: 1, maxLength: 3 }) });

type Drawn<From> = From extends fc.Arbitrary<infer Value> ? Value : never;
export type Story = Drawn<typeof story>;
export type Batch = Drawn<typeof batch>;
