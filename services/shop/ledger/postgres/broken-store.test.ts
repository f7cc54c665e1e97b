import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { postgresSources } from '@tradewind/upkeep/ledger/postgres/sources.ts';
import { checkShop, NOT_CONCERNED, shop } from '../conformance/check-shop.ts';
import { execute, openBrokers, writeSampleDatabases, type Databases } from '../conformance/databases.ts';
import { notification, sampleRun } from '../conformance/sample-run.ts';
import type { ShopCheckResult } from '../summary.ts';

let written: Awaited<ReturnType<typeof writeSampleDatabases>>;
let brokers: Awaited<ReturnType<typeof openBrokers>>;

beforeAll(async () => {
  const run = sampleRun();
  const [last] = run.log.payments.splice(-1);
  run.stores.payments.unpublished.add(last!.id);
  run.stores.orders.unsent.push(notification('o-flying'));
  written = await writeSampleDatabases(run);
  brokers = await openBrokers(written.databases.brokers);
});
afterAll(async () => {
  await brokers.close();
  await written.drop();
});

const checkDatabases = (databases: Databases): Promise<ShopCheckResult> =>
  checkShop(
    postgresSources(shop, (name) => databases[name as keyof Databases], brokers),
    { now: Infinity },
  );

/** Checks the run after a statement in one of its databases, then restores that database. */
async function after(name: keyof Databases, statement: string): Promise<ShopCheckResult> {
  await execute(written.databases[name], statement);
  try {
    return await checkDatabases(written.databases);
  } finally {
    await written.restore(name);
  }
}

test('a run in real databases holds, with what waits in its outboxes in flight', async () => {
  const result = await checkDatabases(written.databases);
  expect(result.invariants.filter((each) => !each.holds)).toEqual([]);
  expect(result.orders).toEqual({
    placed: 4,
    confirmed: 1,
    cancelled: 2,
    inFlight: 1,
    parked: 0,
    cancelledBecause: { 'stock-rejected': 1, 'step-timed-out': 1 },
  });
  expect(result.invariants.find((each) => each.name === 'log-holds-every-event')).toMatchObject({ inFlight: 1 });
  expect(result.invariants.filter((each) => each.judged === 0).map(({ name }) => name)).toEqual(NOT_CONCERNED);
});

const setData = (stream: string, version: number, path: string, value: string) =>
  `update events set envelope = jsonb_set(envelope::jsonb, '{data,${path}}', '${value}')::json where stream = '${stream}' and version = ${version}`;
const never = (stream: string, version: number) => `
  delete from events where stream = '${stream}' and version = ${version};
  update events set version = version - 1 where stream = '${stream}' and version > ${version}`;

interface Break {
  what: string;
  in: keyof Databases;
  sql: string;
  broken: string;
  names: string;
}

const breaks: Break[] = [
  {
    what: 'an event is deleted from the middle of a stream',
    in: 'customers',
    sql: `delete from events where stream = 'customer-c-1' and version = 2`,
    broken: 'streams-gap-free',
    names: 'customer-c-1',
  },
  {
    what: 'the last event of a stream is deleted',
    in: 'customers',
    sql: `delete from events where stream = 'customer-c-1' and version = 9`,
    broken: 'log-holds-every-event',
    names: 'customer-c-1',
  },
  {
    what: 'an event is changed',
    in: 'inventory',
    sql: setData('product-tea', 1, 'name', '"Coffee"'),
    broken: 'log-holds-every-event',
    names: 'product-tea',
  },
  {
    what: 'an event leaves the outbox before it was published',
    in: 'payments',
    sql: 'delete from outbox_log; update relay_position set position = 1000000',
    broken: 'log-holds-every-event',
    names: 'payment-o-late',
  },
  {
    what: 'an order is deleted',
    in: 'orders',
    sql: `delete from events where stream in ('order-o-flying', 'saga-o-flying')`,
    broken: 'acknowledged-orders-exist',
    names: 'o-flying',
  },
  {
    what: 'an order is deleted for which credit is reserved',
    in: 'orders',
    sql: `delete from events where stream = 'order-o-flying'`,
    broken: 'effects-have-an-order',
    names: 'o-flying',
  },
  {
    what: 'a credit limit is lowered',
    in: 'customers',
    sql: setData('customer-c-1', 2, 'creditLimit,amount', '1'),
    broken: 'credit-adds-up',
    names: 'customer-c-1',
  },
  {
    what: 'fewer units are received',
    in: 'inventory',
    sql: setData('product-rum', 2, 'quantity', '2'),
    broken: 'stock-adds-up',
    names: 'product-rum',
  },
  {
    what: 'units of a product are lost',
    in: 'inventory',
    sql: `update levels set free = free - 1 where name = 'product-tea'`,
    broken: 'reservations-match-products',
    names: 'product-tea',
  },
  {
    what: "a saga's outcome is changed",
    in: 'orders',
    sql: setData('saga-o-short', 2, 'outcome', '"confirmed"'),
    broken: 'sagas-end',
    names: 'o-short',
  },
  {
    what: 'a timer is deleted',
    in: 'orders',
    sql: 'delete from timers',
    broken: 'every-saga-ends',
    names: 'saga-o-flying',
  },
  {
    what: 'used credit is forgotten',
    in: 'customers',
    sql: never('customer-c-1', 4),
    broken: 'confirmed-orders-used-and-sold',
    names: 'o-sold',
  },
  {
    what: 'released stock is forgotten',
    in: 'inventory',
    sql: never('reservation-o-late', 2),
    broken: 'cancelled-orders-hold-nothing',
    names: 'o-late',
  },
  {
    what: 'a payment is changed',
    in: 'payments',
    sql: setData('payment-o-sold', 1, 'amount,amount', '2999'),
    broken: 'payments-match-orders',
    names: 'o-sold',
  },
  {
    what: 'the provider charged twice',
    in: 'provider',
    sql: `update entries set charges = 2 where order_id = 'o-sold'`,
    broken: 'provider-book-agrees',
    names: 'o-sold',
  },
  {
    what: 'the provider lost a charge',
    in: 'provider',
    sql: `delete from entries where order_id = 'o-sold'`,
    broken: 'provider-book-agrees',
    names: 'o-sold',
  },
  {
    what: 'a row of order-history is changed',
    in: 'order_history',
    sql: `update views.rows set data = replace(data::text, 'confirmed', 'cancelled')::json where key = 'o-sold'`,
    broken: 'views-equal-their-fold',
    names: 'order-history.orders o-sold',
  },
  {
    what: 'a row of order-history is deleted',
    in: 'order_history',
    sql: `delete from views.rows where key = 'o-short'`,
    broken: 'views-equal-their-fold',
    names: 'order-history.orders o-short',
  },
  {
    what: 'a notification is deleted',
    in: 'notifications',
    sql: `delete from events where stream = 'notify-customer:o-late'`,
    broken: 'notifications-match',
    names: 'o-late',
  },
  {
    what: 'a notification says something else',
    in: 'notifications',
    sql: `update events set envelope = replace(envelope::text, 'order-confirmed', 'order-cancelled')::json`,
    broken: 'notifications-match',
    names: 'o-sold',
  },
  {
    what: 'a record of the log is changed',
    in: 'brokers',
    broken: 'log-holds-every-event',
    names: 'payment-o-sold',
    sql: `update log.entries set body = replace(body, 'ref-1', 'ref-9')`,
  },
  {
    what: 'two records of the log are exchanged',
    in: 'brokers',
    broken: 'log-holds-every-event',
    names: 'customer-c-1',
    sql: `update log.entries r set body = o.message, template_id = null from log.records o
      where r.partition_id = o.partition_id and o.message like '%customer-c-1%' and r.record_offset + o.record_offset = 1`,
  },
];

test.each(breaks)('$what: $broken names $names', async ({ in: name, sql, broken, names }) => {
  const result = await after(name, sql);
  const found = result.invariants.find((each) => each.name === broken);
  expect(found?.breaches.first.map((each) => each.subject)).toContain(names);
  expect(result.holds).toBe(false);
});

test('every invariant is broken by one of these', async () => {
  const { invariants } = await checkDatabases(written.databases);
  expect(new Set([...NOT_CONCERNED, ...breaks.map((each) => each.broken)])).toEqual(
    new Set(invariants.map((each) => each.name)),
  );
});

test('a position that fell behind is in flight, not broken', async () => {
  const result = await after('order_history', 'update views.positions set next = 0; delete from views.rows');
  expect(result.holds).toBe(true);
  expect(result.invariants.find((each) => each.name === 'views-equal-their-fold')).toMatchObject({
    judged: sampleRun().notifications.length,
    inFlight: expect.any(Number),
  });
});

test('a database that is not there is told by name', async () => {
  const url = new URL(written.databases.provider);
  url.pathname = '/nowhere';
  await expect(checkDatabases({ ...written.databases, provider: url.href })).rejects.toMatchObject({
    code: 'source-unavailable',
    canRetry: true,
    message: expect.stringContaining('nowhere'),
  });
});

test('reading writes nothing', async () => {
  const counts =
    'select (select count(*) from events) as events, (select count(*) from waiting_events(0, null)) as waiting, (select count(*) from answers) as answers';
  await checkDatabases(written.databases);
  await execute(
    written.databases.payments,
    `do $$ begin assert (select row(r.events, r.waiting, r.answers) = row(3, 1, 0) from (${counts}) r); end $$`,
  );
});
