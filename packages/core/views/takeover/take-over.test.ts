import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { ParkingLot } from '@tradewind/log/parking/port.ts';
import { openPostgresParkingLot } from '@tradewind/log/parking/postgres/lot.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { personal } from '@tradewind/messages/personal.ts';
import { z } from 'zod';
import { sql, testDatabase } from '../../../../test/harness/database.ts';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import { service } from '../../services/service.ts';
import { ViewTestBed } from '../conformance/test-bed.ts';
import type { View } from '../declared-view.ts';
import type { Replaced } from '../definition.ts';
import { Catalogues } from '../rebuild/catalogues.ts';
import { dropIfUnusedSince } from '../rebuild/generations.ts';
import type { ViewStore } from '../store/port.ts';
import { openPostgresViewStore } from '../store/postgres/store.ts';
import { view } from '../view.ts';
import { takeOver } from './take-over.ts';

const tills = contract('tills', { events: { Paid: z.object({ tillId: z.string(), cents: z.int() }) } });
const GROUP = 'desk.view.takings.v1';
const replaces: Replaced = {
  table: 'takings',
  group: 'desk.takings',
  rows: `select id as key, json_build_object('cents', cents, 'tillId', id) as row from takings`,
  streams: `select 'tills' as service, 'till-' || id as stream, version from takings`,
  positions: 'select topic, partition, next from offsets',
};

function takings(changes: Partial<Replaced> = {}) {
  return view('takings', {
    from: [tills],
    row: z.object({ tillId: z.string(), cents: z.int() }),
    key: 'tillId',
    sort: ['cents'],
    totals: { all: { by: [], sum: ['cents'] } },
    replaces: { ...replaces, ...changes },
    on: { Paid: (row, { tillId, cents }) => ({ tillId, cents: (row?.cents ?? 0) + cents }) },
  });
}

let database: Awaited<ReturnType<typeof testDatabase>>;
let store: ViewStore;
let lot: ParkingLot;
let catalogues: Catalogues;

beforeEach(async () => {
  database = await testDatabase();
  store = await openPostgresViewStore(database);
  lot = await openPostgresParkingLot(database);
  catalogues = new Catalogues(store, takings());
  await sql(
    database.url,
    `create table takings as select 't' || n as id, n as cents, 2 as version from generate_series(1, 1200) as n;
    create table offsets as select * from (values ('tradewind.tills', 0, 40::bigint), ('tradewind.other', 0, 7)) as o(topic, partition, next)`,
  );
});
afterEach(async () => {
  await Promise.all([store.close(), lot.close()]);
  await database.drop();
});

function run(declared: View = takings()): Promise<void> {
  return takeOver(database.url, store, { view: declared, replaces: declared.replaces ?? replaces });
}

const of = { view: 'takings', version: 1 };
const rowOf = async (key: string) => (await store.read(of, { key }))?.[0]?.row;
const age = () => catalogues.change((is) => ({ ...is, copiedAt: 1 }));

test('rows, their indexes and totals, streams and positions are copied, once for processes that start together', async () => {
  await Promise.all([run(), run(), run()]);
  const { live = '', begun } = await catalogues.own();
  expect({ begun, rows: await store.countRows(live) }).toEqual({ begun: 1, rows: 1_200 });
  expect(await rowOf('t7')).toBe('{"tillId":"t7","cents":7}');
  const all = { from: '', to: '\u{10ffff}' };
  expect(await store.totals(of, all, 9)).toMatchObject([{ count: 1_200, sums: ['720600'] }]);
  const scan = { range: all, having: [], filter: undefined, descending: true, after: undefined, limit: 1 };
  expect(await store.scan(of, scan)).toMatchObject([{ key: 't1200' }]);
  expect(await store.streamVersion(of, 'tradewind.tills/till-t7')).toBe(2);
  expect(await store.positions(live)).toEqual([{ topic: 'tradewind.tills', partition: 0, next: 40 }]);
});

test('a database without the table has nothing to copy', async () => {
  await run(takings({ table: 'elsewhere.takings' }));
  expect(await store.catalogues('takings')).toEqual([]);
});

test.each([
  ['a row that does not fit', { rows: `select id as key, '{}'::json as row from takings` }, 'view-row-invalid'],
  ['a stream twice', { streams: `${replaces.streams} union all ${replaces.streams}` }, 'view-key-invalid'],
  ['a key twice', { rows: `${replaces.rows} union all ${replaces.rows}` }, 'view-key-invalid'],
  ['a wrong query', { positions: 'select from nowhere' }, '42P01'],
])('%s leaves no live rows, and the next attempt begins again', async (_, changes, code) => {
  await expect(run(takings(changes))).rejects.toMatchObject({ code });
  expect(await rowOf('t7')).toBeUndefined();
  await run();
  expect(await catalogues.own()).toMatchObject({ live: 'takings.v1.2', garbage: ['takings.v1.1'] });
  expect(await store.countRows('takings.v1.2')).toBe(1_200);
});

test('a copy is made again only while it is old and has never been used or dropped', async () => {
  await run();
  const cents = async (value: number) => {
    await sql(database.url, `update takings set cents = ${value}`);
    await run();
    return (JSON.parse((await rowOf('t7')) ?? '{}') as { cents?: number }).cents;
  };
  expect(await cents(100)).toBe(7);
  await age();
  expect(await cents(200)).toBe(200);
  await age();
  await catalogues.change((is) => ({ ...is, usedAt: 1 }));
  expect(await cents(300)).toBe(200);
  await catalogues.change((is) => ({ ...dropIfUnusedSince(is, Infinity), usedAt: 0 }));
  expect(await cents(400)).toBeUndefined();
});

test('parked and dropped records come along under the keys of the view, and the earlier group keeps its own', async () => {
  const bed = new ViewTestBed(new VirtualClock());
  const failure = { code: 'handler-failed', reason: 'a bug', attempts: 5, firstAt: 1, lastAt: 2 };
  const park = (offset: number, tillId: string, more: { failure?: typeof failure }, topic = 'tradewind.tills') => {
    const { envelope } = bed.write(tillId, tills.Paid, { tillId, cents: 1 });
    const record = { topic, partition: 0, offset, key: tillId, envelope, at: 1 };
    return lot.park(replaces.group, { record, key: 'one-sale', at: 2, ...more });
  };
  await park(1, 't1', { failure });
  await park(2, 't1', { failure });
  await park(3, 't2', {});
  await park(4, 't3', {}, 'tradewind.other');
  const [first] = await lot.list(replaces.group, { limit: 1 });
  await lot.drop(replaces.group, first?.id ?? '', { by: 'ada', reason: 'a test', at: 3 });
  await run();
  await age();
  await run();
  expect(await lot.list(GROUP, { limit: 9 })).toMatchObject([
    { offset: 1, key: 'tills/t1', state: 'dropped', dropped: { by: 'ada' } },
    { offset: 2, key: 'tills/t1', state: 'parked', ...failure },
    { offset: 3, key: 'tills/t2', state: 'parked', code: 'waits-behind' },
  ]);
  expect(await lot.claim(GROUP, 'a-process', { ttlMs: 1_000, limit: 9 })).toMatchObject([{ offset: 3 }]);
  expect(await lot.list(replaces.group, { limit: 9 })).toHaveLength(4);
  await bed.log.close();
});

test('a view may replace only a whole description of a read model of its own service, without personal fields', () => {
  expect(() => takings({ streams: undefined as never })).toThrow('needs a text as "streams"');
  expect(() => service(contract('desktop'), [takings()])).toThrow('which is no group of desktop');
  const row = z.object({ tillId: z.string(), name: personal(z.string(), { subject: 'tillId' }) });
  expect(() =>
    view('named', { from: [tills], row, key: 'tillId', replaces, on: { Paid: (before) => before } }),
  ).toThrow('would store in clear');
});
