import { describe, expect, test } from '@jest/globals';
import { NOTES, ROLES, TablesBed } from '../../conformance/tables-bed.ts';

const BILLS = `create table invoices (tenant text, id serial primary key);
  create table payments (tenant text, invoice int references invoices on delete cascade)`;

describe.each(ROLES)('as the %s', (role) => {
  test('a table that a failed release has replaced is protected, in any schema', () =>
    TablesBed.with(role, async (bed) => {
      await bed.start({ migrations: { 1: NOTES } });
      await bed.ask('north', 'insert into notes (id) values (1)');
      const migrations = {
        1: NOTES,
        2: 'create table public.notes as table notes; drop table notes',
        3: 'select 1 / 0',
      };
      await expect(bed.start({ migrations })).rejects.toThrow('the migration 3 was rolled back');
      expect(await bed.ask('south', 'table notes')).toEqual([]);
      expect(await bed.ask('north', 'table public.notes')).toHaveLength(1);
      await expect(bed.ask('south', 'truncate notes')).rejects.toThrow(/use delete|permission denied/);
    }));

  test("a foreign key takes another tenant's row for a missing one, and is in no later migration's way", () =>
    TablesBed.with(role, async (bed) => {
      await bed.start({ migrations: { 1: BILLS } });
      await bed.ask('north', 'insert into invoices default values');
      const pay = (tenant: string, invoice: number | null) =>
        bed.ask(tenant, 'insert into payments (invoice) values ($1)', invoice).catch((error) => ({ ...error }));
      expect([await pay('north', 1), await pay('south', null)]).toEqual([[], []]);
      expect(await pay('south', 1)).toMatchObject({ code: '23503', constraint: 'payments_invoice_fkey' });
      expect(await pay('south', 1)).toEqual(await pay('south', 2));
      await expect(bed.ask('south', 'update payments set invoice = 1')).rejects.toThrow('foreign key');
      await bed.start({ migrations: { 1: BILLS, 2: 'alter table payments drop invoice; drop table invoices' } });
      await bed.ask('south', 'insert into payments default values');
    }));
});

test('an unsafe migration is committed only together with its cure', () =>
  TablesBed.with('owner', async (bed) => {
    await bed.start({ migrations: { 1: NOTES } });
    const migrations = { 1: NOTES, 2: 'create table tags as select 1 as id', 3: 'alter table tags add tenant text' };
    await expect(bed.start({ migrations: { ...migrations, 4: 'select 1 / 0' } })).rejects.toThrow(
      'the migration 4, with those since 2, was rolled back',
    );
    expect(await bed.sql(`select to_regclass('tables.tags') as tags`)).toEqual([{ tags: null }]);
    await bed.start({ migrations: { ...migrations, 4: `update tags set tenant = 'north'` } });
    expect(await bed.ask('north', 'select id from tags')).toEqual([{ id: 1 }]);
  }));

test('what cannot be protected is refused, or with strict: false named at each start', () =>
  TablesBed.with('owner', async (bed) => {
    const migrations = { 1: `do $$ begin create table public.a (id int); end $$`, 2: 'alter table a rename to b' };
    for (let starts = 0; starts < 2; starts++) {
      await bed.start({ migrations, strict: false });
      expect(bed.warnings).toEqual([expect.stringContaining('the table public.b needs the column')]);
    }
    await expect(bed.start({ migrations })).rejects.toThrow('the table public.b');
    await bed.start({
      migrations: { ...migrations, 3: `comment on table b is 'shared by all tenants'` },
    });
  }));

test('tables that no inventory lists are found by their migrations, and rows that have crossed are named', () =>
  TablesBed.with('owner', async (bed) => {
    const migrations = {
      1: `${BILLS}; insert into invoices values ('north'); insert into payments values ('south', 1);
        create table public.notes as select 'north' as tenant`,
    };
    await bed.start({ migrations }, { tenants: undefined });
    await bed.sql('delete from projections.objects; create table theirs (tenant text)');
    await bed.start({ migrations, strict: false });
    expect(bed.warnings).toEqual([expect.stringContaining('rows of payments refer to those of another tenant')]);
    expect(await bed.ask('south', 'table notes')).toEqual([]);
    expect(await bed.sql(`select from pg_class where relname = 'theirs' and relrowsecurity`)).toEqual([]);
    await bed.start({ migrations: { ...migrations, 2: 'delete from payments' } });
  }));

test('a table that a step makes is protected, or refused', () =>
  TablesBed.with('owner', async (bed) => {
    await bed.start({ migrations: { 1: `${NOTES} partition by list (id)` } });
    await bed.ask('north', 'do $$ begin create table first partition of notes default; end $$');
    await bed.ask('north', 'insert into notes (id) values (1)');
    expect(await bed.ask('south', 'table first')).toEqual([]);
    await expect(bed.ask('north', 'select id into public.ids from notes')).rejects.toThrow(
      'public.ids needs the column',
    );
  }));

test("a migration's writes mix no tenants, and no early commit opens a table", () =>
  TablesBed.with('superuser', async (bed) => {
    const first = `${BILLS}; ${NOTES}; insert into invoices values ('north'); insert into payments values ('south');
      create function f() returns trigger language plpgsql as 'begin delete from invoices; return null; end';
      create trigger g after update on notes execute function f()`;
    await bed.start({ migrations: { first } });
    for (const [second, fault] of Object.entries({
      'update payments set invoice = 1': 'refer to those of another tenant',
      'insert into invoices default values': 'rows without a tenant',
      'update notes set id = 1': 'the trigger "g" on notes sees all tenants',
      "set local tradewind.tenant = 'north'; delete from payments": 'does not limit a migration',
    }))
      await expect(bed.start({ migrations: { first, second } })).rejects.toThrow(fault);
    const second = 'create policy everybody on invoices using (true)';
    const third = '-- tradewind: no transaction\ncreate index concurrently on notes (id)';
    await expect(bed.start({ migrations: { first, second, third } })).rejects.toThrow('the policy everybody');
    expect(await bed.ask('south', 'table invoices')).toEqual([]);
  }));
