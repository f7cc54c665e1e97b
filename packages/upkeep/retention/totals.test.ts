import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { assembleSystem } from '@tradewind/core/systems/system.ts';
import { ServedBed } from '@tradewind/core/tenants/conformance/served-bed.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { Calendar } from './conformance/calendar.ts';
import { sales } from './conformance/sales.ts';

jest.setTimeout(120_000);

class SalesBed extends ServedBed {
  checkout = { name: 'sales', file: `${import.meta.dirname}/conformance/sales.ts` };

  async open(): Promise<Calendar> {
    await this.openDatabase({});
    await this.listen();
    return Calendar.open(this.database.url);
  }

  async release(version: 1 | 2): Promise<void> {
    await this.running?.stop();
    const declared = sales(version);
    this.running = await this.database.serve(assembleSystem(declared, declared.services), this.env);
  }
}

const bed = new SalesBed('sales');
let calendar: Calendar;
const said = async (line: string) => (await bed.run(line)).text;
const order = (orderId: string, cents: number) =>
  bed.send('north', 'POST /orders', { customerId: 'ada', orderId, cents });
const untilSpent = (cents: number) =>
  waitUntil(`the sum is ${cents}`, async () => (await bed.send('north', 'GET /spent')).items?.[0]?.cents === cents);

beforeAll(async () => {
  calendar = await bed.open();
  await bed.release(1);
  await order('o1', 500);
  await untilSpent(500);
  await calendar.pass(91);
  await waitUntil(
    'the order has expired',
    async () => (await said('storage expire'), await bed.dump('tombstones \\(')).length > 0,
  );
});
afterAll(() => bed.close().finally(() => calendar.close()));

test.each(['sagas show north/o1', 'sagas cancel north/o1', 'events tail --correlation north/o1'])(
  '%s says that the id has expired',
  async (line) => {
    expect(await said(line)).toContain('It has expired');
    expect(await said(line.replace('o1', 'never'))).not.toContain('It has expired');
  },
);

test("a person's export has the events that only the store still keeps", async () => {
  const { events } = JSON.parse(await said('personal-data export ada --tenant north'));
  expect(events.shop).toMatchObject([{ type: 'tradewind.shop.greeted.v1' }]);
});

test('a total that outlives its events is warned of, and the ledger says what it cannot judge', async () => {
  expect(bed.database.logged.join()).toContain("the view spent reads shop.Sold, which expires with 'shop.order'");
  expect(await said('status')).not.toContain('office.spent is');
  expect(await bed.run('ledger check')).toEqual({
    code: 0,
    text: expect.stringMatching(/not whole: it leaves out office.spent[^]*customers-pay is not whole/),
  });
});

test('a new version keeps the sum and is not current, a new projection waits, and what is built from the rest is not whole', async () => {
  await bed.release(2);
  await order('o2', 1);
  await waitUntil('the projection waits', async () => /book is not current/.test(await said('projections list')));
  expect(await bed.dump('tables.sales')).toEqual([]);
  expect(await bed.run('projections rebuild office.book --accept-differences')).toMatchObject({ code: 0 });
  await waitUntil('the projection has the order', async () => (await bed.dump('tables.sales')).length > 0);
  await waitUntil('the view waits', async () => (await said('projections list')).includes('--accept-differences'));
  await untilSpent(500);
  expect((await bed.send(undefined, 'GET /views/office.spent')).behind).toBeGreaterThan(0);
  expect(bed.database.logged.join()).toContain('the projection book is not whole');
  for (const text of [await said('status'), await said('projections list')]) {
    expect(text).toContain('office.spent is not current');
    expect(text).toContain('office.book is not whole');
  }

  expect(await bed.run('projections rebuild office.spent --accept-differences')).toMatchObject({ code: 0 });
  await untilSpent(1);
  expect(await bed.run('projections rebuild office.spent')).toMatchObject({ code: 0 });
  expect(await said('status')).toContain('office.spent is not whole');
});

test('a total whose build an earlier release has not recorded is perhaps not whole', async () => {
  await bed.sql(`
    update tradewind_office__views.catalogues set notes = notes::jsonb - 'lacksEvents';
    update tradewind_office__projections.states set state = state::jsonb - 'lack'`);
  expect(await said('projections list')).toMatch(/spent is perhaps not whole[^]*book is perhaps not whole/);
});
