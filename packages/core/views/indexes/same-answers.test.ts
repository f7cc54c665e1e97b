import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { inTenant } from '@tradewind/chassis/tenant.ts';
import * as fc from 'fast-check';
import { testDatabase } from '../../../../test/harness/database.ts';
import { sales, till, type Sale } from '../conformance/shop.ts';
import { ViewTestBed } from '../conformance/test-bed.ts';
import type { Bounds, Page, ViewReader } from '../declared-view.ts';
import type { ViewStore } from '../store/port.ts';
import { openPostgresViewStore } from '../store/postgres/store.ts';

/** Each word with its plain form. The model looks them up, so that it shares no code with the indexes. */
const PLAIN = new Map(
  Object.entries({
    Émile: 'emile',
    'e\u0301mil': 'emil',
    EM: 'em',
    Straße: 'strasse',
    stra: 'stra',
    Øl: 'ol',
    12: '12',
    1: '1',
  }),
);
const TENANTS = ['a', 'a-b', undefined];

const word = fc.constantFrom(...PLAIN.keys());
const text = fc.array(word, { maxLength: 3 }).map((words) => words.join(' '));
const values = {
  cents: fc.oneof(fc.integer({ min: -2, max: 2 }), fc.integer({ min: -(2 ** 49), max: 2 ** 49 })),
  rating: fc.oneof(fc.constantFrom(-1.5, 0, 0.1), fc.double({ noNaN: true, noDefaultInfinity: true })),
  soldAt: fc.constantFrom(
    ...['00:00:00Z', '00:00:00.5Z', '02:00:00+02:00', '00:30:00+01:00', '10:00:00Z'].map(
      (time) => `2026-01-01T${time}`,
    ),
    '1969-12-31T23:59:59Z',
  ),
  title: text,
};
const buyerId = fc.constantFrom('ann', 'anna', 'b\0');
const hall = fc.constantFrom(-1, 2, 10);
const saleId = fc.constantFrom(...'abcdefghB😀\uFFFD', 'aa');
const tenant = fc.constantFrom(...TENANTS);
const sold = fc.record({
  ...values,
  saleId,
  buyerId,
  hall: fc.option(hall, { nil: undefined }),
  rating: fc.option(values.rating),
  tags: fc.array(word, { maxLength: 2 }),
});
const change = fc.record({ tenant, sale: sold, isVoided: fc.constantFrom(false, false, false, true) });

type Field = keyof typeof values;
type Where = { buyerId?: string; hall?: number };
interface Order {
  field: Field;
  descending: boolean;
  bounds: Bounds;
}

const where = fc.record({ buyerId, hall }, { requiredKeys: [] });
const order = fc.constantFrom<Field>('cents', 'rating', 'soldAt', 'title').chain((field) => {
  const side = (...names: string[]) =>
    fc.dictionary(fc.constantFrom(...names), values[field] as fc.Arbitrary<string | number>, { maxKeys: 1 });
  const bounds = fc.tuple(side('gt', 'gte'), side('lt', 'lte')).map(([low, high]) => ({ ...low, ...high }));
  return fc.record({ field: fc.constant(field), descending: fc.boolean(), bounds });
});
const query = fc.record({
  tenant,
  where,
  order,
  words: fc.array(word, { minLength: 1, maxLength: 2 }),
  limit: fc.integer({ min: 1, max: 4 }),
});

const compare = <Value>(a: Value, b: Value) => Number(a > b) - Number(a < b);
const byKey = (a: Sale, b: Sale) => Buffer.compare(Buffer.from(a.saleId), Buffer.from(b.saleId));
const plainWords = (words: string[]) => words.flatMap((each) => PLAIN.get(each) ?? []);
const filtered = (rows: Sale[], wanted: Where) =>
  rows.filter((row) => Object.entries(wanted).every(([field, value]) => row[field as keyof Where] === value));

function sorted(rows: Sale[], { field, descending, bounds }: Order): Sale[] {
  const rank = (value: string | number | null) => {
    if (typeof value !== 'string') return value ?? Infinity;
    return field === 'soldAt' ? Date.parse(value) : plainWords(value.split(' ')).join(' ');
  };
  const allowed: Record<string, number[]> = { gt: [1], gte: [0, 1], lt: [-1], lte: [-1, 0] };
  const isWithin = (value: string | number | null) =>
    Object.entries(bounds).every(
      ([name, bound = 0]) => value !== null && allowed[name]?.includes(compare(rank(value), rank(bound))),
    );
  const rising = rows
    .filter((row) => isWithin(row[field]))
    .sort((a, b) => compare(rank(a[field]), rank(b[field])) || byKey(a, b));
  return descending ? rising.reverse() : rising;
}

function searched(rows: Sale[], words: string[]): Sale[] {
  const has = ({ title, tags }: Sale, wanted: string) =>
    plainWords([...title.split(' '), ...tags]).some((own) => own.startsWith(wanted));
  return rows.filter((row) => plainWords(words).every((wanted) => has(row, wanted))).sort(byKey);
}

function totalled(rows: Sale[]) {
  const groups = Map.groupBy(rows, (row) => `${row.buyerId} ${row.hall}`).values();
  const sum = (numbers: number[]) => Number(numbers.reduce((all, each) => all + BigInt(each), 0n));
  return [...groups]
    .map((own) => ({
      buyerId: own[0]?.buyerId,
      hall: own[0]?.hall ?? null,
      count: own.length,
      sum: { cents: sum(own.map(({ cents }) => cents)), hall: sum(own.map((row) => row.hall ?? 0)) },
    }))
    .sort((a, b) => compare(a.buyerId, b.buyerId) || compare(a.hall ?? Infinity, b.hall ?? Infinity));
}

async function pagesOf<Item>(read: (cursor: string | undefined) => Promise<Page<Item>>): Promise<Page<Item>[]> {
  const pages = [await read(undefined)];
  for (let cursor; (cursor = pages.at(-1)?.nextCursor);) pages.push(await read(cursor));
  return pages;
}

type ValueOf<Arbitrary> = Arbitrary extends fc.Arbitrary<infer Value> ? Value : never;

/** Totals are filtered by their first fields, so a hall needs a buyer. */
const groupsOf = (wanted: Where) => (wanted.buyerId === undefined ? {} : wanted);

async function answersOf(reader: ViewReader, { where, order, words, limit }: ValueOf<typeof query>) {
  const sort = `${order.descending ? '-' : ''}${order.field}`;
  return {
    sorted: await pagesOf((cursor) =>
      reader.list({ where, sort, range: { [order.field]: order.bounds }, cursor, limit }),
    ),
    searched: await pagesOf((cursor) => reader.list({ where, search: words.join(', '), cursor, limit })),
    totalled: await pagesOf((cursor) => reader.totals('perBuyer', { where: groupsOf(where), cursor, limit })),
  };
}

let database: Awaited<ReturnType<typeof testDatabase>>;
let postgres: ViewStore;
const beds = [new ViewTestBed(systemClock), new ViewTestBed(systemClock)] as const;
beforeAll(async () => {
  database = await testDatabase();
  postgres = await openPostgresViewStore(database);
});
afterAll(async () => {
  await Promise.all(beds.map((bed) => bed.stop()));
  await postgres.close();
  await database.drop();
});

const model = new Map(TENANTS.map((each) => [each, new Map<string, Sale>()]));

/** Applies changes to both systems and the model, and returns the token of each tenant's last one. */
async function play(changes: ValueOf<typeof change>[]) {
  const lasts = new Map<string | undefined, string>();
  for (const { tenant, sale, isVoided } of changes) {
    for (const bed of beds)
      lasts.set(
        tenant,
        await bed.emit(`of-${tenant}`, isVoided ? till.Voided : till.Sold, sale, tenant ? { tenant } : {}),
      );
    if (isVoided) model.get(tenant)?.delete(sale.saleId);
    else model.get(tenant)?.set(sale.saleId, JSON.parse(JSON.stringify(sale)) as Sale);
  }
  return lasts;
}

test('memory, PostgreSQL and a naive model give the same answers, for each tenant its own', async () => {
  const readers = [
    (await beds[0].startReader(sales)).reader,
    (await beds[1].startReader(sales, () => postgres)).reader,
  ] as const;
  const seed = Number(process.env['SEED'] ?? 1);
  const rounds = await fc.sample(
    fc.tuple(fc.array(change, { minLength: 15, maxLength: 30 }), fc.array(query, { minLength: 12, maxLength: 12 })),
    { seed, numRuns: 12 },
  );
  const found = { sorted: 0, searched: 0, totalled: 0 };
  for (const [changes, queries] of rounds) {
    const lasts = await play(changes);
    for (const [tenant, after] of lasts)
      for (const reader of readers) await inTenant(tenant, () => reader.get('a', { after }));
    for (const each of queries) {
      const [inMemory, inPostgres] = await inTenant(each.tenant, () =>
        Promise.all([answersOf(readers[0], each), answersOf(readers[1], each)]),
      );
      expect({ each, ...inPostgres }).toEqual({ each, ...inMemory });
      const rows = [...(model.get(each.tenant)?.values() ?? [])];
      const itemsOf = (kind: keyof typeof found) => {
        found[kind] += inMemory[kind].length - 1;
        return inMemory[kind].flatMap(({ items }): unknown[] => items);
      };
      expect([each, itemsOf('sorted'), (itemsOf('searched') as Sale[]).sort(byKey), itemsOf('totalled')]).toEqual([
        each,
        sorted(filtered(rows, each.where), each.order),
        searched(filtered(rows, each.where), each.words),
        totalled(filtered(rows, groupsOf(each.where))),
      ]);
    }
  }
  // Each kind of query has needed cursors.
  expect(Math.min(...Object.values(found))).toBeGreaterThan(5);
}, 60_000);
