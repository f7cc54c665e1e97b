import { expect, jest, test } from '@jest/globals';
import { sql } from '../../../test/harness/database.ts';
import { SystemOnPostgres } from '../../../test/harness/system-on-postgres.ts';
import { bookshop, type Variant } from './conformance/bookshop.ts';
import { ShopBed } from './conformance/shop-bed.ts';

jest.setTimeout(60_000);

test("a step's writes and its answer both happen, or neither", async () => {
  const tried = new Set<string>();
  const faults: Record<string, NonNullable<Variant['afterInvoice']>> = {
    thrown: () => Promise.reject(new Error('a bug')),
    swallowed: (db) => db.query('select 1 / 0').catch(() => undefined),
    cut: async (db) =>
      shop.sql(`select pg_terminate_backend(${(await db.query('select pg_backend_pid() as pid')).rows[0].pid})`),
    // Another writer changes the receipt, so the first append of the answer conflicts.
    conflict: () =>
      shop.sql(`update tradewind_books.levels set revision = revision + 1 where name like 'receipt:%conflict%'`),
  };
  const afterInvoice: Variant['afterInvoice'] = async (db, saleId) => {
    if (!tried.has(saleId)) await (tried.add(saleId), faults[saleId]?.(db, saleId));
  };
  const shop = await ShopBed.open({ afterInvoice }, { afterInvoice });
  try {
    // The store refuses the first answer to this sale, after the worker has returned.
    await shop.sql(`
      create sequence public.tries;
      alter table tradewind_books.events add check (case when stream = 'invoice:north/unanswered' then 1 / (nextval('public.tries') - 1) >= 0 else true end)`);
    const sold = [...Object.keys(faults), 'unanswered', 'plain'];
    const sales = [
      ...sold.map((saleId) => ({ saleId, cents: 1 })),
      { saleId: 'refused', cents: 0 },
      { saleId: 'undone', cents: 5_000 },
    ];
    await Promise.all(sales.map((sale) => shop.send('POST /sales', { ...sale, readerId: 'a' })));
    await shop.expectLedgerToHold();
    const { items } = (await shop.send('GET /invoices')).body;
    const answers = await shop.sql(`
      select (envelope #>> '{data,number}')::int as number, envelope #>> '{data,saleId}' as sale
      from tradewind_books.events where stream like 'invoice:%' order by 1`);
    expect(answers.map(({ sale }) => sale).sort()).toEqual([...sold, 'undone'].sort());
    expect(answers.map(({ number }) => number)).toEqual([1, 2, 3, 4, 5, 6, 7]);
    expect(items).toEqual(answers.map((each) => ({ ...each, is_void: each['sale'] === 'undone' })));
    expect(await shop.sql('select last_value::int from public.tries')).toEqual([{ last_value: 2 }]);
  } finally {
    await shop.bed.close();
  }
});

test('steps and projections work in a service that has its own database', async () => {
  const running = new SystemOnPostgres();
  try {
    await running.start(bookshop().declared);
    await running.request('POST /sales?tenant=north', { saleId: 's1', readerId: 'a', cents: 7 });
    expect(await running.checkLedger()).toMatchObject({ holds: true, inFlight: 0 });
    expect((await running.request('GET /accounts?tenant=north')).body).toEqual({
      items: [{ readerId: 'a', cents: 7 }],
    });
    expect(await sql(running.databases['books'], 'select tenant, sale from tables.invoices')).toEqual([
      { tenant: 'north', sale: 's1' },
    ]);
  } finally {
    await running.close();
  }
});
