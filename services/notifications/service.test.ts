import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { CommandOf } from '@tradewind/contracts/catalogue.ts';
import { encodeCommand } from '@tradewind/contracts/codec.ts';
import { exchanges, notificationsQueue } from '@tradewind/contracts/topology.ts';
import type { DeclaredService, Port } from 'tradewind';
import type { Task } from 'tradewind/tasks/port.ts';
import { sql, testDatabase } from '../../test/harness/database.ts';
import { expectLedgerToHold } from '../../test/harness/endings.ts';
import { SystemTestBed, type Replica } from '../../test/harness/system-test-bed.ts';
import type { Notification } from './domain/notification.ts';
import type { Sender } from './sender.ts';
import notifications, { notificationsThrough } from './service.ts';
import { storedRows } from './stored-rows/port.ts';
import { openStoredRows } from './stored-rows/postgres/rows.ts';

let bed: SystemTestBed;
let replica: Replica;

beforeEach(() => void (bed = new SystemTestBed()));
afterEach(() => bed.stop());

/** Starts two replicas, with these adapters in the place of the simulated ones. */
async function start(declared: DeclaredService = notifications, ...adapters: [Port, unknown][]) {
  for (let count = 0; count < 2; count += 1)
    replica = await bed.start(declared, {
      ports: (real) => ({ adapters: new Map([...(real.adapters ?? []), ...adapters]) }),
    });
}

function message(data: CommandOf<'NotifyCustomer'>['data'], id = `${data.orderId}:${data.kind}`): Task {
  const { orderId } = data;
  const lineage = { partitionkey: orderId, correlationid: orderId, causationid: 'cause' };
  const attributes = { ...lineage, id, source: '/tradewind/orders', now: bed.clock.now() };
  return {
    exchange: exchanges.notifications,
    routingKey: `${data.kind.replace('-', '.')}.${data.customerId}`,
    envelope: encodeCommand({ type: 'NotifyCustomer', data }, attributes, orderId),
  };
}

const confirmed = (orderId: string, customerId = 'c1') =>
  message({ orderId, customerId, kind: 'order-confirmed', total: { amount: 1205, currency: 'EUR' } });
const cancelled = (orderId: string, customerId = 'c1') =>
  message({ orderId, customerId, kind: 'order-cancelled', reason: 'stock-rejected' });

async function publish(...tasks: Task[]): Promise<void> {
  await replica.ports.tasks!.publish(tasks);
  await bed.clock.sleep(2_000);
}

async function ask(query = '', caller?: string) {
  const { status, body } = await bed.request(replica, `GET /notifications${query}`, { caller });
  return { status, body: body as { items: Notification[]; nextCursor?: string } };
}
const ordersIn = async (query = '', caller?: string) =>
  (await ask(query, caller)).body.items.map((each) => each.orderId);

test('a customer is told once per order and kind, however often it is asked, by however many replicas', async () => {
  await start();
  const all = [confirmed('o1'), cancelled('o2'), confirmed('o3', 'c2')];
  await publish(...all, ...all);
  expect(bed.happened('notifications')).toHaveLength(3);
  await publish(confirmed('o1'), message({ orderId: 'o1', customerId: 'c1', kind: 'order-confirmed' }, 'another-id'));
  const { items } = (await ask()).body;
  expect(items.map(({ orderId, kind }) => `${orderId} ${kind}`).sort()).toEqual([
    'o1 order-confirmed',
    'o2 order-cancelled',
    'o3 order-confirmed',
  ]);
  expect(items.find(({ orderId }) => orderId === 'o1')).toMatchObject({
    subject: 'Your order o1 is confirmed',
    text: expect.stringContaining('EUR 12.05'),
    at: expect.stringMatching(/^2026-01-01T/),
  });
  await expectLedgerToHold(bed, notifications);
});

test('customers see their own notifications only', async () => {
  await start();
  await publish(confirmed('o1'), confirmed('o2', 'c2'), cancelled('o3'));
  expect(await ordersIn('', 'customer:c2')).toEqual(['o2']);
  expect((await ordersIn('?customerId=c1')).sort()).toEqual(['o1', 'o3']);
  expect(await ask('?customerId=c1', 'customer:c2')).toMatchObject({ status: 403, body: { code: 'forbidden' } });
});

test('pages follow one another by cursor, newest first, and only by one of ours', async () => {
  await start();
  for (const orderId of ['o2', 'o1', 'o3']) await publish(confirmed(orderId));
  const first = (await ask('?limit=2')).body;
  const second = (await ask(`?limit=2&cursor=${first.nextCursor ?? ''}`)).body;
  expect([first, second].flatMap(({ items }) => items.map(({ orderId }) => orderId))).toEqual(['o3', 'o1', 'o2']);
  expect(second.nextCursor).toBeUndefined();
  for (const cursor of ['x', `${first.nextCursor ?? ''}A`, Buffer.from('n1.1.order-lost.o1').toString('base64url')])
    expect(await ask(`?cursor=${cursor}`)).toMatchObject({ status: 422, body: { code: 'cursor-invalid' } });
  expect(await ask('?limit=0')).toMatchObject({ status: 422, body: { code: 'request-invalid' } });
});

test('a message that no schema knows goes to the dead letters, and the others go on', async () => {
  await start();
  const broken = confirmed('o1');
  await publish({ ...broken, envelope: { ...broken.envelope, data: { orderId: 'o1' } } }, confirmed('o2'));
  expect(await replica.ports.tasks!.deadLetters(notificationsQueue, 10)).toMatchObject([
    { reason: expect.stringContaining('message-invalid') },
  ]);
  expect(await ordersIn()).toEqual(['o2']);
});

test('a notification that cannot be sent becomes a dead letter after eight calls, and is shown once it is sent', async () => {
  const keys: string[] = [];
  const sender: Sender = {
    async send({ key }) {
      if (keys.push(key) <= 8) throw new Error('the mail service is down');
    },
  };
  const declared = notificationsThrough({ open: () => sender });
  await start(declared, [declared.ports.find(({ name }) => name === 'sender')!, sender]);
  await publish(confirmed('o1'));
  await bed.clock.sleep(120_000);
  const { tasks } = replica.ports;
  const letters = await tasks!.deadLetters(notificationsQueue, 10);
  expect([letters.length, keys.length, await ordersIn()]).toEqual([1, 8, []]);
  await tasks!.redrive(notificationsQueue, [letters[0]!.id]);
  await bed.clock.sleep(5_000);
  expect([new Set(keys), await ordersIn()]).toEqual([new Set(['o1:order-confirmed']), ['o1']]);
  await expectLedgerToHold(bed, declared);
});

test('the rows of an earlier release are imported once, by two replicas and over a restart', async () => {
  await using undo = new AsyncDisposableStack();
  const { url, drop } = await testDatabase();
  undo.defer(drop);
  const table = await openStoredRows({ url });
  undo.defer(table.close);
  await sql(
    url,
    `insert into notifications select 'o' || n / 2, case n % 2 when 0 then 'order-confirmed' else 'order-refunded~12' end,
      'c1', 'subject', 'text', 1700000000000 + n / 7 from generate_series(0, 449) n`,
  );
  // Virtual time would run on while a real database answers, so each page is read beforehand.
  const pages = new Map<string | undefined, Awaited<ReturnType<typeof table.page>>>();
  for (let page = await table.page(undefined, 200), key; pages.set(key, page) && page.length > 0;) {
    const last = page.at(-1)!;
    [key, page] = [last.orderId + last.kind, await table.page(last, 200)];
  }
  const page: typeof table.page = async (after) => pages.get(after && after.orderId + after.kind)!;
  for (let run = 0; run < 2; run += 1) {
    await bed.stop();
    await start(notifications, [storedRows, { page }]);
    await bed.clock.sleep(20_000);
  }
  expect(bed.happened('notifications')).toHaveLength(450);
  expect((await ask('?limit=1')).body.items).toEqual([
    {
      ...{ orderId: 'o224', customerId: 'c1', kind: 'order-refunded', refundId: 'o224~12' },
      ...{ subject: 'subject', text: 'text', at: '2023-11-14T22:13:20.064Z' },
    },
  ]);
  await expectLedgerToHold(bed, notifications);
});
