import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { applySessionSettings } from '@tradewind/chassis/postgres/client.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import type pg from 'pg';
import { connectTo, testDatabase } from '../../../../../test/harness/database.ts';
import { get } from '../../../http/route.ts';
import { snapshotInDatabase } from '../../audit.ts';
import { billing, takings } from '../../conformance/hotel.ts';
import { viewStoreConformance } from '../../conformance/store.conformance.ts';
import { ViewTestBed } from '../../conformance/test-bed.ts';
import type { ViewStore } from '../port.ts';
import { SETTINGS } from './connection.ts';
import * as sql from './statements.ts';
import { openPostgresViewStore } from './store.ts';

let database: Awaited<ReturnType<typeof testDatabase>>;
let admin: pg.Client;
let stores: [ViewStore, ViewStore];
beforeAll(async () => {
  database = await testDatabase();
  stores = await Promise.all([openPostgresViewStore(database), openPostgresViewStore(database)]);
  admin = await connectTo(database.url);
});
afterAll(async () => {
  await Promise.all([admin.end(), ...stores.map((store) => store.close())]);
  await database.drop();
});

viewStoreConformance('PostgreSQL', () => stores[0]);

test('a lookup reads a few pages of a large generation, also without statistics', async () => {
  await stores[0].saveCatalogue({ view: 'large', version: 1 }, { live: 'large', writable: [], notes: {} }, 0);
  await admin.query(`
    insert into views.rows select 'large', n, '{}', array['all', 'guest=' || n % 5000] from generate_series(1, 20000) n;
    insert into views.terms select generation, unnest(terms), key from views.rows where generation = 'large'`);
  await applySessionSettings(admin, SETTINGS);
  const lookups: [sql.Statement, string][] = [
    [sql.READ_TERMS, `'large', 1, '', '', 10, 'guest=77', '{all}'`],
    [sql.READ_TERMS, `'large', 1, '', '5', 10, 'all', '{}'`],
    [sql.READ_ALL, `'large', 1, '', '5', 10`],
    [sql.SCAN_UP.tested, `'large', 1, '', 'all', '9', 'a', 'b', 10, '{guest=}', '{guest>}'`],
    [sql.SCAN_DOWN.tested, `'large', 1, '', 'all', '2', 'a', 'b', 10, '{}', '{}'`],
    [sql.SCAN_UP.all, `'large', 1, '', 'all', '9', 'a', 'b', 10`],
    [sql.SCAN_DOWN.all, `'large', 1, '', 'all', '2', 'a', 'b', 10`],
    [sql.COUNT_ENTRIES, `'large', 1, '', '{a,guest=77}', '{b,guest=78}', 10`],
    [sql.READ_KEY, `'large', 1, '', '77'`],
    [sql.LOAD, `'large', '{large,large}', '{7,77}', '{}'`],
    [sql.PAGE, `'large', '9', 'large/', 10`],
  ];
  for (const mode of ['force_custom_plan', 'force_generic_plan'])
    for (const [{ text }, values] of lookups) {
      await admin.query(`deallocate all; set plan_cache_mode = ${mode}; prepare lookup as ${text}`);
      const { rows } = await admin.query<{ 'QUERY PLAN': [{ Plan: Record<string, number> }] }>(
        `explain (analyze, buffers, format json) execute lookup(${values})`,
      );
      const plan = rows[0]?.['QUERY PLAN'][0].Plan ?? {};
      expect(Number(plan['Shared Hit Blocks']) + Number(plan['Shared Read Blocks'])).toBeLessThan(80);
    }
});

test('two replicas fold into one row while it is rebuilt, and an audit reads the result', async () => {
  const bed = new ViewTestBed(systemClock);
  const view = takings();
  const path = '/views/desk.takings/rebuild';
  expect(await snapshotInDatabase(database.url, view)).toBeUndefined();
  const start = (store: ViewStore) => bed.start([get('/takings/{id}', view)], () => store);
  const [one, other] = await Promise.all([start(stores[0]), start(stores[1])]);
  const shown = async (after: string): Promise<void> => {
    if ((await other.get(`/takings/all?after=${after}`)).body['code'] === 'view-behind') await shown(after);
  };
  let charges = 0;
  try {
    await one.request('POST', path);
    while (charges < 200 || (await other.get(path)).body['state'] === 'running') {
      const tokens = await Promise.all(
        [...'abcdefgh'].map((stream) => bed.emit(stream, billing.Charged, { bookingId: stream, cents: 1 })),
      );
      charges += tokens.length;
      for (const after of tokens) await shown(after);
      expect((await one.get('/takings/all')).body).toEqual({ cents: charges });
    }
    expect((await other.get(path)).body).toMatchObject({ state: 'done', comparison: { equal: true } });
  } finally {
    await bed.stop();
  }
  const snapshot = await snapshotInDatabase(database.url, view);
  const rows = [];
  for await (const row of snapshot?.rows() ?? []) rows.push(row);
  await snapshot?.close();
  expect(rows).toEqual([{ key: 'all', row: `{"cents":${charges}}` }]);
  expect(snapshot?.positions.reduce((sum, { next }) => sum + next, 0)).toBe(charges);
});

test('a database that is gone is view-unavailable', async () => {
  const own = await testDatabase();
  const store = await openPostgresViewStore(own);
  await own.drop();
  for (const call of [() => store.catalogues('any'), () => store.snapshot('any'), () => store.ping()])
    await expect(call()).rejects.toMatchObject({ code: 'view-unavailable', canRetry: true });
  await store.close();
});
