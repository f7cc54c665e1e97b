import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { parse } from 'csv-parse/sync';
import type pg from 'pg';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import type { Variant } from './conformance/bookshop.ts';
import { ShopBed } from './conformance/shop-bed.ts';

type Run = NonNullable<Variant['report']>;

const COUNT = 3_000;
const ALL = Array.from({ length: COUNT }, (_, at) => at + 1);
/** Each run of this statement has another order, as one with ties may. */
const LIST = 'select cents as n from accounts order by random()';
const PAGE = `${LIST} limit $1 offset $2`;

let shop: ShopBed;
let run: Run;
beforeAll(async () => {
  shop = await ShopBed.open({ report: (db, page) => run(db, page) });
  await shop.sql(`insert into TABLES.accounts (tenant, id, cents)
    select tenant, n, n from generate_series(1, ${COUNT}) n, unnest('{north,south}'::text[]) tenant`);
}, 60_000);
afterAll(() => shop.bed.close());

async function exportWith(given: Run): Promise<number[]> {
  run = given;
  const { status, body } = await shop.send('GET /report?format=csv');
  if (status !== 200) throw Object.assign(new Error(body.code), body);
  return parse(body, { from: 2, bom: true })
    .map(Number)
    .sort((a, b) => a - b);
}

const paged =
  (text: string) =>
  (...[db, { limit, offset }]: Parameters<Run>) =>
    db.query(text, [limit, offset]);
const inTransaction =
  (end: string): Run =>
  async (db, page) => {
    const client = await (db as pg.Pool).connect();
    await client.query('begin');
    return paged(PAGE)(client, page).finally(() => client.query(end).then(() => client.release()));
  };

test.each<[string, Run]>([
  ['has parameters', paged(PAGE)],
  ['has literals', (db, { limit, offset }) => db.query(`${LIST} LIMIT ${limit} OFFSET ${offset}; -- a page`)],
  ['has the clauses of the standard', paged(`${LIST} offset $2 rows fetch first $1 rows only`)],
  ['has a transaction', inTransaction('commit')],
  [
    'reads the clock',
    (db, { limit, offset }) =>
      db.query(`${LIST}, $3::timestamptz limit $1::int offset $2`, [limit, offset, new Date()]),
  ],
  [
    'numbers its rows',
    async (db, page) =>
      (await paged(PAGE)(db, page)).rows.map((_: unknown, at: number) => ({ n: page.offset + at + 1 })),
  ],
  [
    'looks its rows up',
    async (db, { limit, offset }) => {
      const { rows } = await db.query({ text: PAGE, values: [limit, offset], rowMode: 'array' });
      return db.query('select cents as n from accounts where cents = any($1)', [rows.flat()]);
    },
  ],
])('a query that %s exports each row once, in small batches', async (_, given) => {
  const limits: number[] = [];
  expect(await exportWith((db, page) => (limits.push(page.limit), given(db, page)))).toEqual(ALL);
  expect(Math.max(...limits)).toBeLessThan(COUNT);
});

test.each<[string, Run]>([
  ['reads no limit', (db) => db.query(LIST)],
  ['pages in a subquery', paged(`select * from (${PAGE}) page`)],
  [
    'drops rows of a subquery',
    paged(`select * from (select generate_series(-5, ${COUNT}) n limit $1 offset $2) page where n > 0`),
  ],
  ['rolls back', inTransaction('rollback')],
  [
    'has its offset at another place too',
    (db, { limit, offset }) => db.query(`${LIST}, $3::int limit $1 offset $2`, [limit, offset, offset]),
  ],
  ['lowers its limit', paged('select cents as n from accounts order by 1 limit least($1, 700) offset $2')],
])('a query that %s exports each row once, without a cursor', async (_, given) => {
  expect(await exportWith(given)).toEqual(ALL);
});

test('an export goes on after a batch whose rows the query has dropped', async () => {
  const last: Run = async (db, page) => {
    const { rows } = await paged('select cents as n from accounts order by 1 limit $1 offset $2')(db, page);
    return rows.filter(({ n }: { n: number }) => n === COUNT);
  };
  expect(await exportWith(last)).toEqual([COUNT]);
});

test('a statement that each batch repeats runs once', async () => {
  const drawn = new Set<number>();
  await exportWith(async (db, page) => {
    drawn.add((await db.query('select random()')).rows.pop().random);
    return paged(PAGE)(db, page);
  });
  expect(drawn.size).toBe(1);
});

test('an export fails if its pages overlap, or if its statement changes', async () => {
  await expect(exportWith(paged(`${LIST} limit least($1, 1500) offset $2`))).rejects.toThrow('on two pages');
  const changing: Run = (db, page) => paged(page.offset > 1_500 ? ` ${PAGE}` : PAGE)(db, page);
  await expect(exportWith(changing)).rejects.toThrow('has changed its statement');
});

test('an export without a cursor fails at an empty page that is not its last', async () => {
  const late = paged('select * from (select generate_series(1, 50001) n limit $1 offset $2) page where n > 50000');
  const lowered: Run = async (db, { offset }) => {
    const { rows } = await db.query('select generate_series(1, 600) n limit 200 offset $1', [offset]);
    return rows.filter(({ n }: { n: number }) => n <= 200 || n > 400);
  };
  for (const each of [late, lowered]) await expect(exportWith(each)).rejects.toMatchObject({ code: 'internal' });
});

test('an export fails while a projection that its query does not name is being filled', async () => {
  const setPhase = (phase: object) =>
    shop.sql(
      `update tradewind_books__projections.states set state = jsonb_set(state::jsonb, '{phase}', '${JSON.stringify(phase)}')`,
    );
  await setPhase({ type: 'filling', startedAt: 0, ends: [{ topic: 'never', partition: 0, next: 1 }] });
  await expect(exportWith(paged(PAGE))).rejects.toMatchObject({ code: 'view-rebuilding' });
  expect(await exportWith((db) => db.query('select number as n from invoices'))).toEqual([]);
  await setPhase({ type: 'whole', startedAt: 0, endedAt: 0, records: 0 });
});

test('an export fails if a rebuild empties a table between its snapshot and its late read of that table', async () => {
  const overtaken: Run = async (db, page) => {
    if (page.offset > 1_500) {
      await shop.administer('POST /views/books.accounts/rebuild');
      await waitUntil('the table is empty', async () => (await shop.sql('select from TABLES.accounts')).length === 0);
      await db.query(LIST);
    }
    return paged('select generate_series(1, 2500) n limit $1 offset $2')(db, page);
  };
  await expect(exportWith(overtaken)).rejects.toMatchObject({ code: 'view-rebuilding' });
}, 20_000);
