import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { migrate as migrateStore } from '@tradewind/event-store/postgres/migrate.ts';
import type { Outbox } from '@tradewind/event-store/outbox.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { openPostgresEventStore } from '@tradewind/event-store/postgres/store.ts';
import pg from 'pg';
import { testDatabase } from '../../../test/harness/database.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { findProducts } from '../products.ts';
import { Stock } from '../stock.ts';
import { migrate } from './migrate.ts';

const lineage = { correlationid: 'order', causationid: 'cause' };
const price = { amount: 250, currency: 'EUR' };
let database: { url: string; drop(): Promise<void> };
/** A connection that acts as the previous release: it has no name, and appends product events for each order. */
let former: pg.Client;
let store: EventStore & Outbox;

async function append(stream: string, ...events: [type: string, data: object][]): Promise<void> {
  for (const [type, data] of events)
    await former.query(
      `with stored as (
        insert into events (stream, version, envelope)
        select $1, (select count(*) from events where stream = $1) + 1, $2 returning position)
      insert into outbox_log (id) select position from stored`,
      [stream, { id: `${type} ${random.id()}`, type: `tradewind.${type}.v1`, partitionkey: 'k', data }],
    );
}

async function unitsOf(productId: string): Promise<unknown> {
  const [found] = await findProducts(store, [productId]);
  return found?.state.status === 'registered'
    ? [found.version, found.state.available, found.state.reserved, found.state.sold]
    : undefined;
}

/** Returns what the previous release loads for a product that it has not cached. */
async function loadedByFormer(stream: string): Promise<unknown> {
  const { rows } = await former.query(
    `select version, state from snapshots where stream = $1 and schema = 'product.1'`,
    [stream],
  );
  return rows[0];
}

beforeAll(async () => {
  database = await testDatabase();
  await migrateStore(database.url);
  former = new pg.Client({ connectionString: database.url });
  await former.connect();
  await append(
    'product-tea',
    ['product.registered', { productId: 'tea', name: 'Té "verde"', price }],
    ['stock.received', { productId: 'tea', quantity: 20 }],
    ['product.quantity-reserved', { productId: 'tea', orderId: 'a', quantity: 5 }],
    ['product.quantity-sold', { productId: 'tea', orderId: 'a', quantity: 5 }],
    ['product.quantity-reserved', { productId: 'tea', orderId: 'b', quantity: 4 }],
    ['product.quantity-released', { productId: 'tea', orderId: 'b', quantity: 1 }],
  );
  const state = { status: 'registered', name: 'Rum', price, received: 50, reserved: 3, sold: 7 };
  await append('product-rum', ['product.registered', { productId: 'rum', name: 'Rum', price }]);
  await former.query(`insert into snapshots values ('product-rum', 1, 'product.1', $1)`, [state]);
  await append('product-rum', ['product.quantity-sold', { productId: 'rum', orderId: 'a', quantity: 2 }]);
  store = await openPostgresEventStore({ url: database.url, topic: 't', name: 'inventory', clock, migrate });
});

afterAll(async () => {
  await Promise.all([store.close(), former.end()]);
  await database.drop();
});

test('the units of products are what their events and snapshots say', async () => {
  expect(await unitsOf('tea')).toEqual([6, 12, 3, 5]);
  expect(await unitsOf('rum')).toEqual([2, 40, 1, 9]);
  expect(await findProducts(store, ['tea'])).toMatchObject([{ state: { name: 'Té "verde"', price } }]);
});

test('what one version takes, the other one does not have', async () => {
  await append('product-tea', ['product.quantity-reserved', { productId: 'tea', orderId: 'c', quantity: 2 }]);
  expect(await unitsOf('tea')).toEqual([7, 10, 5, 5]);
  await expect(
    append('product-tea', ['product.quantity-reserved', { productId: 'tea', orderId: 'd', quantity: 11 }]),
  ).rejects.toMatchObject({ code: '40001' });

  const stock = new Stock(store, { clock, random });
  const lines = [
    { productId: 'tea', quantity: 4 },
    { productId: 'rum', quantity: 1 },
    { productId: 'tea', quantity: 2 },
  ];
  await stock.handle({ type: 'ReserveStock', data: { orderId: 'e', lines } }, lineage, {
    consumer: 'c',
    messageId: 'm',
  });
  expect(await unitsOf('tea')).toEqual([8, 4, 11, 5]);
  const [tea] = await store.load([{ stream: 'product-tea' }]);
  expect(tea?.events.slice(-2)).toMatchObject([
    { type: 'tradewind.product.quantity-reserved.v1', data: { productId: 'tea', orderId: 'e', quantity: 4 } },
    { type: 'tradewind.product.quantity-reserved.v1', data: { productId: 'tea', orderId: 'e', quantity: 2 } },
  ]);
  expect(await loadedByFormer('product-tea')).toEqual({
    version: 9,
    state: { status: 'registered', name: 'Té "verde"', price, received: 20, reserved: 11, sold: 5 },
  });
});

test('once the version before is gone, an order is one event; should it come back, it finds what there is', async () => {
  await former.end();
  const stock = new Stock(store, { clock, random });
  const lines = [{ productId: 'tea', quantity: 4 }];
  await stock.handle({ type: 'ReserveStock', data: { orderId: 'f', lines } }, lineage, {
    consumer: 'c',
    messageId: 'n',
  });
  expect(await store.load([{ stream: 'product-tea' }])).toMatchObject([{ version: 9 }]);
  former = new pg.Client({ connectionString: database.url });
  await former.connect();
  expect(await loadedByFormer('product-tea')).toMatchObject({
    version: 9,
    state: { received: 20, reserved: 15, sold: 5 },
  });
});

test('the relay is told whether to make the parts of an event, also of one that has no outbox row', async () => {
  await store.acquireLease('log', 'relay', 60_000);
  const stock = new Stock(store, { clock, random });
  const data = { orderId: 'g', lines: [{ productId: 'rum', quantity: 1 }] };
  await stock.handle({ type: 'ReserveStock', data }, lineage, { consumer: 'c', messageId: 'q' });
  await former.end();
  await waitUntil('its connection is gone', async () => {
    const orderId = random.id();
    await stock.handle({ type: 'ReserveStock', data: { ...data, orderId } }, lineage, {
      consumer: 'c',
      messageId: orderId,
    });
    const last = (await store.scan('log', 0, 1_000)).at(-1);
    return last?.lane === 'log' && last.parts === 'made';
  });
  former = new pg.Client({ connectionString: database.url });
  await former.connect();
  const rows = await store.scan('log', 0, 1_000);
  expect(rows.find(({ envelope }) => envelope.subject === 'reservation-g')).toMatchObject({ parts: 'stored' });
});

test('units that a refund returns get no event by product, whichever client without a name is connected', async () => {
  const stock = new Stock(store, { clock, random });
  const data = { orderId: 'f', lines: [{ productId: 'tea', quantity: 4 }] };
  await stock.handle({ type: 'SellStock', data }, lineage, { consumer: 'c', messageId: 'o' });
  const [before] = await store.load([{ stream: 'product-tea' }]);
  await stock.handle({ type: 'ReturnStock', data: { ...data, refundId: 'f~1' } }, lineage, {
    consumer: 'c',
    messageId: 'p',
  });
  const [after] = await store.load([{ stream: 'product-tea' }]);
  expect(after?.events.slice(before?.events.length)).toEqual([]);
  expect(await unitsOf('tea')).toEqual([11, 4, 11, 5]);
});

test('a store is taken over while the version before appends to it', async () => {
  const { url, drop } = await testDatabase();
  await migrateStore(url);
  const busy = new pg.Client({ connectionString: url });
  await busy.connect();
  try {
    await busy.query(`insert into events (stream, version, envelope) values ('product-tea', 1, '{"data":{}}')`);
    // An append locks its tables in this order.
    await busy.query('begin; lock table outbox_log in row exclusive mode');
    const migrated = migrate(url);
    await waitUntil('the migration waits', async () => {
      const { rowCount } = await busy.query('select from pg_locks where not granted and relation = $1::regclass', [
        'outbox_log',
      ]);
      return rowCount === 1;
    });
    const outcomes = await Promise.allSettled([
      busy.query('lock table events in row exclusive mode; commit'),
      migrated,
    ]);
    expect(outcomes).toMatchObject([{ status: 'fulfilled' }, { status: 'fulfilled' }]);
  } finally {
    await busy.end();
    await drop();
  }
});
