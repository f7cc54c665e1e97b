import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import type { Service } from '@tradewind/chassis/service.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { encodeCommand } from '@tradewind/contracts/codec.ts';
import { commandQueues, exchanges } from '@tradewind/contracts/topology.ts';
import { createService } from '@tradewind/core/services/runtime/create-service.ts';
import { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import type { ServicePorts } from '@tradewind/core/services/runtime/service-ports.ts';
import { identify, pinEventsTable } from '@tradewind/event-store/postgres/identify.ts';
import { openPostgresEventStore } from '@tradewind/event-store/postgres/store.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';
import { recoverSystem } from '@tradewind/upkeep/recovery/system/recover.ts';
import pg from 'pg';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { testDatabase, testServer } from '../../../test/harness/database.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import inventory from '../service.ts';
import { migrate } from './migrate.ts';

const BEHIND = 'store-behind-log: run tradewind recover';
const runtime = { clock, random, logger: pino({ level: 'silent' }), metrics: new Registry() };

let database: Awaited<ReturnType<typeof testDatabase>>;
let name: string;
let admin: pg.Client;
let store: Awaited<ReturnType<typeof openPostgresEventStore>>;
let ports: ServicePorts;
let tasks: Tasks;
let service: Service;
let handler: Handler;
let orders: number;

beforeEach(async () => {
  database = await testDatabase();
  name = new URL(database.url).pathname.slice(1);
  admin = new pg.Client({ connectionString: await testServer() });
  await admin.connect();
  runtime.metrics.clear();
  const memory = new SystemMemory().portsOf(inventory, runtime);
  const own = { url: database.url, topic: 'tradewind.inventory', name: 'inventory', notify: false };
  store = await openPostgresEventStore({ ...own, clock, wakeup: memory.wakeup, migrate });
  ports = { ...memory, store, continuity: store.continuity };
  service = createService(inventory, ports, runtime);
  [tasks, handler, orders] = [ports.tasks!, createServiceHandler(service, runtime), 0];
  await service.start();
  await post('/products', { productId: 'tea', name: 'Tea', price: { amount: 250, currency: 'EUR' } });
  await post('/products/tea/stock', { quantity: 10 });
});

afterEach(async () => {
  await service.stop();
  await Promise.all([store.close(), tasks.close()]);
  await admin.query(`drop database if exists ${name}_backup`);
  await Promise.all([admin.end(), database.drop()]);
});

async function post(path: string, body: object) {
  const headers = { 'x-caller': 'operator:olga', 'idempotency-key': random.id(), 'content-type': 'application/json' };
  const answer = await handler({ method: 'POST', path, headers, body: Buffer.from(JSON.stringify(body)) });
  return { status: answer.status, code: (JSON.parse(answer.body.toString()) as { code?: string }).code };
}

/** Sends the commands of an order that reserve these units. */
async function order(quantity: number): Promise<void> {
  const orderId = `o-${(orders += 1)}`;
  const ids = { id: orderId, partitionkey: orderId, correlationid: orderId, causationid: 'saga' };
  const command = { type: 'ReserveStock' as const, data: { orderId, lines: [{ productId: 'tea', quantity }] } };
  const envelope = encodeCommand(command, { ...ids, source: '/tradewind/orders', now: clock.now() }, orderId);
  await tasks.publish([{ exchange: exchanges.commands, routingKey: commandQueues.ReserveStock, envelope }]);
}

const eventually = (what: string, holds: () => Promise<boolean>) =>
  waitUntil(what, () => holds().catch(() => false), { everyMs: 20 });

/** Waits until the last order is answered in the log. @returns whether its units were reserved */
async function answered(): Promise<boolean> {
  const load = async () => (await store.load([{ stream: `reservation-o-${orders}` }]))[0]!.events;
  await eventually('an answer', async () => (await load()).length > 0 && (await store.backlog('log')).rows === 0);
  return (await load())[0]!.type.includes('reserved');
}

/** Copies the database, which cuts its connections. */
async function backUp(): Promise<void> {
  await admin.query(`alter database ${name} allow_connections false`);
  await admin.query('select pg_terminate_backend(pid, 5000) from pg_stat_activity where datname = $1', [name]);
  await admin.query(`create database ${name}_backup template ${name}`);
  await admin.query(`alter database ${name} allow_connections true`);
}

async function restore(): Promise<void> {
  await admin.query(`drop database ${name} with (force)`);
  await admin.query(`alter database ${name}_backup rename to ${name}`);
}

const isBehind = async () => (await service.unreadyReasons()).includes(BEHIND);

test('with 10 of 10 units gone and the database put back to when 2 were, no further unit goes, also after the recovery', async () => {
  await order(2);
  expect(await answered()).toBe(true);
  await backUp();
  await order(8);
  expect(await answered()).toBe(true);

  await restore();
  await order(8);
  await eventually('the refusal', isBehind);
  expect(await post('/products/tea/stock', { quantity: 1 })).toEqual({ status: 503, code: 'store-behind-log' });
  expect(await store.load([{ stream: 'reservation-o-3' }])).toMatchObject([{ version: 0 }]);

  await recoverSystem({
    system: { services: [inventory] },
    runtime,
    portsOf: () => ports,
    stopServices: async () => undefined,
  });
  expect(await answered()).toBe(false);
  expect(await store.findLevels(['product-tea'])).toMatchObject([{ free: 0, held: 10 }]);
});

test('a restore that leaves the connections open is noticed by the next append', async () => {
  await order(10);
  await answered();
  const inside = new pg.Client({ connectionString: database.url });
  await inside.connect();
  await inside.query(`
    alter table events rename to former;
    create table events (like former including all);
    insert into events select * from former where stream not like 'reservation-%'`);
  await inside.end();
  expect(await post('/products/tea/stock', { quantity: 1 })).toEqual({ status: 503, code: 'store-behind-log' });
});

test('a connection that a pooler has reset, and handed to another client, can append', async () => {
  const pooled = new pg.Client({ connectionString: database.url });
  await pooled.connect();
  await pinEventsTable(pooled);
  await pooled.query('discard all');
  await expect(pooled.query(`select begin_append('{}')`).finally(() => pooled.end())).resolves.toBeDefined();
});

test.each(['pg_walfile_name', 'pg_control_system'])(
  'a timeout of %s does not make a database another',
  async (slow) => {
    const client = new pg.Client({ connectionString: database.url });
    await client.connect();
    const query = (asked: string | pg.QueryConfig) =>
      client.query(
        JSON.stringify(asked).includes(slow) ? 'set local statement_timeout = 1; select pg_sleep(60)' : asked,
      );
    const identifying = identify({ query } as Connection).finally(() => client.end());
    await expect(identifying).rejects.toMatchObject({ code: '57014' });
  },
);

test('a database without tables is behind its log', async () => {
  await order(1);
  await answered();
  await admin.query(`create database ${name}_backup`);
  await restore();
  await eventually('the refusal', isBehind);
});
