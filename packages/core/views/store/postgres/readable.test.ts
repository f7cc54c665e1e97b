import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { inSchema } from '@tradewind/chassis/postgres/schema.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { personal } from '@tradewind/messages/personal.ts';
import pg from 'pg';
import { z } from 'zod';
import { testDatabase } from '../../../../../test/harness/database.ts';
import { waitUntil } from '../../../../../test/harness/wait-until.ts';
import { aSale, sale, till, type Sale } from '../../conformance/shop.ts';
import { ViewTestBed } from '../../conformance/test-bed.ts';
import { view } from '../../view.ts';
import type { ViewStore } from '../port.ts';
import { openPostgresViewStore } from './store.ts';

let database: Awaited<ReturnType<typeof testDatabase>>;
let admin: pg.Client;
beforeAll(async () => {
  database = await testDatabase();
  admin = new pg.Client({ connectionString: database.url });
  await admin.connect();
});
afterAll(async () => {
  await admin.end();
  await database.drop();
});

const base = {
  from: [till],
  row: sale,
  key: 'saleId',
  sql: true,
  on: { Sold: (_: unknown, sold: Sale) => sold },
} as const;
const rowsOf = async (text: string) => (await admin.query<Record<string, unknown>>(text)).rows;
const waitForVersion = (name: string, version: number | undefined) =>
  waitUntil(`${name} shows version ${version}`, async () => {
    const [{ note } = {}] = await rowsOf(`select obj_description(to_regclass('${name}'), 'pg_class') as note`);
    return version === undefined ? note === null : String(note).startsWith(`Version ${version} `);
  });

describe.each([
  ['a database of its own', 'readable', (url: string) => url],
  ['a schema of one database', 'tradewind_desk__readable', (url: string) => inSchema(url, 'tradewind_desk')],
])('in %s', (_, schema, place) => {
  let store: ViewStore;
  let bed: ViewTestBed;
  beforeAll(async () => {
    store = await openPostgresViewStore({ url: place(database.url) });
  });
  afterEach(() => bed.stop());
  afterAll(() => store.close());

  test('SQL reads typed columns, of the tenant that its transaction names', async () => {
    bed = new ViewTestBed(systemClock);
    const title = 'a\0\ud800 \\u0000';
    await bed.emit(
      's',
      till.Sold,
      aSale('a', { title, tags: ['x'], rating: 0.5, soldAt: '2026-01-01T02:00:00+02:00' }),
    );
    await bed.emit('t', till.Sold, aSale('b', { soldAt: `0000-01-01T00:00:00.${'1'.repeat(200)}-16:30` }), {
      tenant: 'acme',
    });
    await bed.start([view('all-sales', base)], () => store);
    const name = `${schema}.all_sales`;
    await waitForVersion(name, 1);
    expect(await rowsOf(`select * from ${name}`)).toEqual([
      {
        ...aSale('a'),
        _key: 'a',
        hall: null,
        title: 'a\uFFFD\uFFFD \\u0000',
        tags: ['x'],
        cents: '100',
        rating: 0.5,
        soldAt: new Date('2026-01-01'),
      },
    ]);
    await admin.query(`begin; set local tradewind.tenant = 'acme'`);
    expect(await rowsOf(`select _key, "soldAt" from ${name}`)).toEqual([
      { _key: 'b', soldAt: new Date('0000-01-01T16:30:00.111Z') },
    ]);
    await admin.query('commit');
    expect(await rowsOf(`select _key from ${name}`)).toEqual([{ _key: 'a' }]);

    await bed.stop();
    await store.publish({ view: 'all-sales', version: 1 }, [], 'north');
    const keysOf = async (tenant: string) => {
      await admin.query(`begin; set local tradewind.tenant = '${tenant}'`);
      return rowsOf(`select _key from ${name}`).finally(() => admin.query('commit'));
    };
    expect([await keysOf('north'), await keysOf('acme'), await keysOf('')]).toEqual([
      [{ _key: 'a' }],
      [{ _key: 'b' }],
      [],
    ]);
  });

  test('the name and its grants outlast a rebuild and new versions, and go with the option', async () => {
    bed = new ViewTestBed(systemClock);
    await bed.emit('s', till.Sold, aSale('a'));
    const name = `${schema}.sales`;
    const start = async (version: number, row: z.ZodObject, sql = true) => {
      const pod = await bed.start([view('sales', { ...base, row, version, sql })], () => store);
      await waitForVersion(name, sql ? version : undefined);
      return pod;
    };
    const pod = await start(1, sale.pick({ cents: true }));
    await admin.query(`grant select on ${name} to public; create view mine as select cents from ${name}`);
    await pod.request('POST', '/views/desk.sales/rebuild');
    await waitUntil('it is rebuilt', async () => (await store.catalogues('sales'))[0]?.live === 'sales.v1.2');
    await pod.request('DELETE', '/views/desk.sales/retired');
    await waitUntil('the old rows are gone', async () => (await store.countRows('sales.v1.1')) === 0);
    expect(await rowsOf('select * from mine')).toEqual([{ cents: '100' }]);

    await start(2, z.object({ title: z.string(), cents: z.int() }));
    expect(await rowsOf(`select * from ${name}`)).toEqual([{ _key: 'a', cents: '100', title: 'Aida' }]);
    await admin.query('drop view mine');
    await start(3, sale.pick({ title: true }));
    expect(
      await rowsOf(`select *, has_table_privilege('public', '${name}', 'select') as granted from ${name}`),
    ).toEqual([{ _key: 'a', title: 'Aida', granted: true }]);
    await start(4, sale, false);
  });
});

test('a personal field has no column', () => {
  const row = z.object({ buyerId: z.string(), title: personal(z.string(), { subject: 'buyerId' }) });
  expect(view('v', { ...base, row }).columns).toEqual([{ field: 'buyerId', kind: 'text' }]);
});
