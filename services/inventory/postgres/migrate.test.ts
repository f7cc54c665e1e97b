import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { migrate as runMigrations } from '@tradewind/chassis/postgres/migrate.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { migrate as migrateStore } from '@tradewind/event-store/postgres/migrate.ts';
import type { Outbox } from '@tradewind/event-store/outbox.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { openPostgresEventStore } from '@tradewind/event-store/postgres/store.ts';
import type pg from 'pg';
import { connectTo, testDatabase } from '../../../test/harness/database.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { findProducts } from '../products.ts';
import { inventory } from '@tradewind/contracts/inventory.ts';
import { Stock } from '../stock.ts';
import { migrate } from './migrate.ts';

const lineage = { correlationid: 'order', causationid: 'cause' };
const price = { amount: 250, currency: 'EUR' };
let database: { url: string; drop(): Promise<void> };
/** A connection without a name, which stores the events by product that old data has. */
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

beforeAll(async () => {
  database = await testDatabase();
  await migrateStore(database.url);
  former = await connectTo(database.url);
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

test('an order is one event, also while a client without a name is connected', async () => {
  const data = { orderId: 'e', lines: [{ productId: 'tea', quantity: 4 }] };
  const stock = new Stock({ store, contract: inventory, runtime: { clock, random } });
  await stock.handle({ type: 'ReserveStock', data }, lineage, { consumer: 'c', messageId: 'm' });
  expect(await unitsOf('tea')).toEqual([7, 8, 7, 5]);
  expect(await store.load([{ stream: 'product-tea' }, { stream: 'reservation-e' }])).toMatchObject([
    { version: 6 },
    { version: 1 },
  ]);
});

test('a process goes on loading and appending while the triggers and the view are dropped', async () => {
  await using undo = new AsyncDisposableStack();
  const { url, drop } = await testDatabase();
  undo.defer(drop);
  const folder = mkdtempSync(path.join(tmpdir(), 'tradewind-'));
  undo.defer(() => rmSync(folder, { recursive: true }));
  const filter = (file: string) => !/^00[4-9]_/.test(path.basename(file));
  cpSync(new URL('migrations', import.meta.url), folder, { recursive: true, filter });
  await migrateStore(url);
  await runMigrations({ url, folder: pathToFileURL(folder), table: 'inventory_migrations' });
  const running = await openPostgresEventStore({ url, topic: 't', name: 'inventory', clock });
  undo.defer(() => running.close());
  const stock = new Stock({ store: running, contract: inventory, runtime: { clock, random } });
  const release = async (orderId: string) => {
    await stock.handle({ type: 'ReleaseStock', data: { orderId, lines: [] } }, lineage, {
      consumer: 'c',
      messageId: orderId,
    });
    return (await running.load([{ stream: `reservation-${orderId}`, snapshotSchema: 'any' }]))[0]?.version;
  };
  const versions = [await release('first')];
  let isMigrated = false;
  const migrating = migrate(url).finally(() => (isMigrated = true));
  while (!isMigrated) versions.push(...(await Promise.all([1, 2, 3, 4].map(() => release(random.id())))));
  await migrating;
  expect(new Set([...versions, await release('last')])).toEqual(new Set([1]));
});

test('a store is migrated while another process appends to it', async () => {
  const { url, drop } = await testDatabase();
  await migrateStore(url);
  const busy = await connectTo(url);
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
