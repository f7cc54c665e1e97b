import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { subjectToId } from '@tradewind/chassis/auth/subject.ts';
import type { LocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import { openDatabaseIssuer } from '@tradewind/run/running-system/one-database/issuer.ts';
import type { RunningSystem } from '@tradewind/run/serve/run-system.ts';
import * as fc from 'fast-check';
import pg from 'pg';
import { z } from 'zod';
import { OneDatabaseBed } from '../harness/one-database.ts';
import { waitUntil } from '../harness/wait-until.ts';
import { unstorableText, valuesOf } from './awkward.ts';
import { arrived, depository, fields, FILTERED, SORTED } from './depository.ts';
import { SEARCH_TIMEOUT_MS, searchRuns } from './runs.ts';

type Row = Record<string, unknown> & { itemId: string };

const anyText = valuesOf(z.string()) as fc.Arbitrary<string>;
const drawnItem = fc.record({
  ...Object.fromEntries(Object.entries(fields).map(([name, schema]) => [name, valuesOf(schema)])),
  itemId: anyText,
  secret: anyText,
  escaped: fc.oneof(anyText, unstorableText).map((text) => JSON.stringify(text)),
});
/** Each run has a tenant of its own, whose name begins like this. */
const tenantPrefix = fc.oneof(
  { weight: 9, arbitrary: fc.constantFrom('t', '0', '-', '_.', 'a.v1.', 'null', 'x'.repeat(58)) },
  anyText,
);

let bed: OneDatabaseBed;
let host: RunningSystem;
let issuer: LocalIssuer;
let database: pg.Client;
beforeAll(async () => {
  bed = await OneDatabaseBed.open();
  host = await bed.serve(depository, {
    PERSONAL_KEYS_IN_DATABASE: 'true',
    RATE_PER_SECOND: '100000',
    RATE_BURST: '100000',
  });
  issuer = await openDatabaseIssuer(host.database.url);
  database = new pg.Client({ connectionString: bed.url });
  await database.connect();
  // No value may depend on the reader's zone.
  await database.query(`set timezone = 'Asia/Kathmandu'`);
});
afterAll(async () => {
  await database.end();
  await bed.close();
});

type Caller = Awaited<ReturnType<typeof signIn>>;

async function signIn(subject: Parameters<LocalIssuer['issue']>[0]) {
  const authorization = `Bearer ${await issuer.issue(subject)}`;
  return async (path: string, query: Record<string, unknown> = {}, body?: object) => {
    const pairs = Object.entries(query).map(([name, value]) => `${name}=${encodeURIComponent(String(value))}`);
    const answer = await host.handler({
      method: body ? 'POST' : 'GET',
      path: pairs.length > 0 ? `${path}?${pairs.join('&')}` : path,
      headers: { authorization, ...(body && { 'idempotency-key': randomUUID(), 'content-type': 'application/json' }) },
      body: Buffer.from(JSON.stringify(body) ?? ''),
    });
    const parsed = JSON.parse(String(answer.body)) as Row & { items?: Row[]; code?: string };
    expect({ path, ...(answer.status >= 500 && parsed) }).toEqual({ path });
    return { status: answer.status, body: parsed };
  };
}

/** Whether a query can carry a value: a URL has no half surrogate pair, and a server takes no NUL or endless line. */
const canBeAsked = (value: unknown) =>
  value !== null && String(value).isWellFormed() && !String(value).includes('\0') && String(value).length <= 300;
const idsOf = (rows: Row[] | undefined) => rows?.map(({ itemId }) => itemId).sort();
const instantOf = (text: unknown) => Date.parse(String(text).replace(/(?<=\.\d{3})\d+/, ''));

async function expectRoutesToShow(ask: Caller, stranger: Caller, row: Row): Promise<void> {
  const path = encodeURIComponent(row.itemId);
  expect((await ask(`/items/${path}`)).body['state']).toEqual({ ...row, made: undefined });
  expect((await ask(`/rows/${path}`)).body).toEqual(row);
  expect([(await stranger(`/items/${path}`)).status, (await stranger(`/rows/${path}`)).status]).toEqual([404, 404]);
}

async function expectIndexesToFind(ask: Caller, row: Row, all: Row[]): Promise<void> {
  const find = async (query: Record<string, unknown>) => {
    const { body } = await ask('/rows', query);
    return { query, found: idsOf(body.items) ?? body };
  };
  for (const field of FILTERED.filter((each) => canBeAsked(row[each]))) {
    const equal = all.filter((each) => each[field] !== null && String(each[field]) === String(row[field]));
    expect(await find({ [field]: row[field] })).toMatchObject({ found: idsOf(equal) });
  }
  for (const field of SORTED.filter((each) => canBeAsked(row[each]))) {
    const query = { [`${field}.gte`]: row[field], [`${field}.lte`]: row[field] };
    expect(await find(query)).toEqual({ query, found: expect.arrayContaining([row.itemId]) });
  }
  const search = [...String(row['text'])].slice(0, 2).join('');
  if (canBeAsked(search) && !/^[\p{M}\s]+$/u.test(search.normalize('NFKD')))
    expect(await find({ search })).toEqual({ query: { search }, found: expect.arrayContaining([row.itemId]) });
}

/** Reads each order one row at a time, so that each value is also in a cursor. */
async function expectOrders(ask: Caller, all: Row[]): Promise<void> {
  for (const sort of SORTED) {
    const read: Row[] = [];
    for (let page: { cursor?: unknown } | undefined = {}; page;) {
      const { body } = await ask('/rows', { sort, limit: 1, ...page });
      read.push(...(body.items ?? []));
      page = body['nextCursor'] ? { cursor: body['nextCursor'] } : undefined;
    }
    expect({ sort, ids: idsOf(read) }).toEqual({ sort, ids: idsOf(all) });
    if (['text', 'made', 'local'].includes(sort)) continue;
    const ranks = read.map(({ [sort]: value }) =>
      typeof value === 'string' ? instantOf(value) : Number(value ?? Infinity),
    );
    expect({ sort, ranks }).toEqual({ sort, ranks: ranks.toSorted((a, b) => Number(a > b) - Number(a < b)) });
  }
}

async function expectTotals(ask: Caller, all: Row[]): Promise<void> {
  const sum = all.reduce((total, { whole }) => total + BigInt(whole as number), 0n);
  const { body } = await ask('/sum');
  if (!Number.isSafeInteger(Number(sum))) return void expect(body['detail']).toContain(String(sum));
  expect(body.items).toEqual([{ count: all.length, sum: { whole: Number(sum) } }]);
  const groups = (await ask('/groups')).body.items;
  for (const { text, made, real, instant } of all)
    expect(groups).toContainEqual(expect.objectContaining({ text, made, real, instant }));
}

async function expectColumns(tenant: string, all: Row[]): Promise<void> {
  const times = ['instant', 'day'];
  await database.query(`select set_config('tradewind.tenant', $1, false)`, [tenant]);
  const { rows } = await database.query<Row>(
    `select *, whole::float8, ${times.map((each) => `(1000 * extract(epoch from ${each}))::float8 as ${each}`).join()} from tradewind_depot__readable.rows`,
  );
  for (const row of all)
    expect(rows.find(({ itemId }) => itemId === row.itemId)).toEqual({
      ...row,
      _key: row.itemId,
      secret: undefined,
      made: String(row['made']).toWellFormed().replaceAll('\0', '\ufffd'),
      // `Date` cuts a time to milliseconds, and PostgreSQL rounds it to microseconds.
      ...Object.fromEntries(times.map((each) => [each, expect.closeTo(instantOf(row[each]), -0.5)])),
    });
}

/** Sends the items, and returns the rows of those that were not refused. */
async function store(ask: Caller, ownerId: string, drawn: (Row & { escaped: string })[]): Promise<Row[]> {
  const rows: Row[] = [];
  for (const item of drawn) {
    const sent = JSON.parse(JSON.stringify({ ...item, ownerId })) as Row;
    const { status, body } = await ask('/items', {}, sent);
    if (status >= 400) expect(['id-invalid', 'request-invalid', 'body-too-large']).toContain(body.code);
    else {
      rows.push({ ...sent, made: JSON.parse(item.escaped) });
      await ask('/rows', { after: body['after'] });
    }
  }
  return rows;
}

test(
  'what a schema accepts is refused with a cause, or comes back exactly from each route, index, sum and column',
  async () => {
    let [runs, stored] = [0, 0];
    const awaited: string[] = [];
    const items = fc.uniqueArray(drawnItem, { minLength: 2, maxLength: 4, selector: ({ itemId }) => itemId });
    const parameters = { ...searchRuns({ quick: 8, long: 1_000 }), endOnFailure: true };
    await fc.assert(
      fc.property(tenantPrefix, anyText, items, async (prefix, customer, drawn) => {
        const tenant = `${prefix}${(runs += 1)}`;
        const [ask, stranger, operator] = await Promise.all([
          signIn({ tenant, customer }),
          signIn({ tenant, customer: `${customer}/` }),
          signIn({ tenant, operator: 'olga' }),
        ]);
        if ((await ask('/rows')).status === 401) return;
        const all = await store(ask, subjectToId(customer), drawn);
        stored += all.length;
        if (all.length === 0) return;
        for (const row of all) await expectRoutesToShow(ask, stranger, row);
        for (const row of all) await expectIndexesToFind(ask, row, all);
        await expectOrders(ask, all);
        await expectTotals(operator, all);
        await expectColumns(subjectToId(tenant), all);
        for (const { itemId } of all)
          for (const part of ['saga', 'reaction', 'schedule'])
            awaited.push(JSON.stringify([part, subjectToId(tenant), itemId]));
      }),
      parameters,
    );
    const missing = () => awaited.filter((each) => !arrived.has(each));
    await waitUntil('each id has arrived', () => missing().length === 0).catch(() => expect(missing()).toEqual([]));
    expect(stored).toBeGreaterThan(parameters.numRuns);
    expect(await bed.checkLedger(depository)).toMatchObject({ holds: true });
  },
  SEARCH_TIMEOUT_MS,
);
