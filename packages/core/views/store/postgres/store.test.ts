import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { applySessionSettings } from '@tradewind/chassis/postgres/client.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { until } from '@tradewind/log/conformance/harness.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { PARTITIONS } from '@tradewind/messages/names.ts';
import type pg from 'pg';
import { z } from 'zod';
import { connectTo, testDatabase } from '../../../../../test/harness/database.ts';
import { get } from '../../../http/route.ts';
import { snapshotInDatabase } from '../../audit.ts';
import { billing, takings } from '../../conformance/hotel.ts';
import { viewStoreConformance } from '../../conformance/store.conformance.ts';
import { ViewTestBed } from '../../conformance/test-bed.ts';
import { view } from '../../view.ts';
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
    insert into views.terms select generation, unnest(terms), key from views.rows where generation = 'large';
    insert into views.rows
    select 'large', 'pack' || lpad(n::text, 10, '0'), E'[\\n{}\\n,\\n{}\\n]', '{}' from generate_series(1, 20000) n`);
  await applySessionSettings(admin, SETTINGS);
  const lookups: [sql.Statement, string][] = [
    [sql.READ_TERMS, `'large', 1, '', '', 10, 9000, 'guest=77', '{all}'`],
    [sql.READ_TERMS, `'large', 1, '', '5', 10, null, 'all', '{}'`],
    [sql.READ_ALL, `'large', 1, '', '5', 10, 9000`],
    [sql.SCAN_UP.tested, `'large', 1, '', 'all', '9', 'a', 'b', 10, 9000, '{guest=}', '{guest>}'`],
    [sql.SCAN_DOWN.tested, `'large', 1, '', 'all', '2', 'a', 'b', 10, 9000, '{}', '{}'`],
    [sql.SCAN_UP.all, `'large', 1, '', 'all', '9', 'a', 'b', 10, 9000`],
    [sql.SCAN_DOWN.all, `'large', 1, '', 'all', '2', 'a', 'b', 10, 9000`],
    [sql.COUNT_ENTRIES, `'large', 1, '', '{a,guest=77}', '{b,guest=78}', 10`],
    [sql.READ_ENTRIES, `'large', 1, '', 'pack0000010000', 2, 10, null, 'all', 'pack', 'pacl'`],
    [sql.READ_ENTRIES, `'large', 1, '', '', 0, 10, 9000, 'guest=77', 'pack', 'pacl'`],
    [sql.READ_ALL_ENTRIES, `'large', 1, '', '5', 1, 10, 9000`],
    [sql.READ_KEY, `'large', 1, '', '77'`],
    [sql.LOAD, `'large', '{large,large}', '{7,77}', '{}', 9000`],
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

describe('large rows', () => {
  const wiki = contract('wiki', { events: { Added: z.object({ pageId: z.string(), count: z.int() }) } });
  const row = z.object({ pageId: z.string(), book: z.string(), count: z.int(), text: z.string() });
  const pages = view('pages', {
    from: [wiki],
    key: 'pageId',
    row,
    by: ['book'],
    sort: ['count'],
    on: { Added: (_, { pageId, count }) => ({ pageId, book: 'b', count, text: 'x'.repeat(900_000) }) },
  });
  const ids = [...'abcdefghijkl'];

  test('are loaded, listed and compared a few at a time, and none is left out', async () => {
    const bed = new ViewTestBed(systemClock);
    const loads: number[] = [];
    const counting: ViewStore = {
      ...stores[0],
      load: (...wanted) => stores[0].load(...wanted).then((known) => (loads.push(known.rows.size), known)),
    };
    try {
      const { reader, pod } = await bed.startReader(pages, () => counting);
      const add = (count: number) => ids.map((pageId) => bed.write('one', wiki.Added, { pageId, count }));
      for (const count of [1, 2]) {
        const written = add(count);
        await bed.log.ensureTopics([{ name: written[0]!.topic, partitions: PARTITIONS }]);
        await bed.log.publish(
          written[0]!.topic,
          written.map(({ envelope }) => ({ key: 'one', envelope })),
        );
        await until('the rows are folded', async () => (await reader.get('l'))?.count === count);
      }
      expect(Math.max(...loads)).toBe(5);
      expect((await reader.list()).items.map(({ count }) => count)).toEqual(ids.map(() => 2));
      await pod.stop();

      const listing = await bed.start([get('/pages', pages)], () => stores[0]);
      for (const query of ['limit=50', 'book=b', 'sort=count']) {
        const found: string[] = [];
        for (let cursor: unknown = ''; typeof cursor === 'string';) {
          const { body } = await listing.get(`/pages?${query}${cursor && `&cursor=${cursor}`}`);
          found.push((body['items'] as { pageId: string }[]).map(({ pageId }) => pageId).join(''));
          cursor = body['nextCursor'];
        }
        expect(found).toEqual(['abcde', 'fghij', 'kl']);
      }

      const live = (await stores[0].catalogues('pages'))[0]?.live ?? '';
      const first = await stores[0].findWithout(live, { term: 'none', after: undefined, limit: 100 });
      expect([first.rows.length, first.last]).toEqual([5, 'e']);
      const [snapshot, keys] = [await stores[0].snapshot(live), [] as string[]];
      for await (const { key } of snapshot.rows()) keys.push(key);
      for await (const { key } of snapshot.rows(['none', ...ids.toReversed()])) keys.push(key);
      await snapshot.close();
      expect(keys).toEqual([...ids, ...ids]);
    } finally {
      await bed.stop();
    }
  });
});
