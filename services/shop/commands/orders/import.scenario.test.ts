import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Terminal } from '@tradewind/cli/index.ts';
import { platformId } from '@tradewind/importer/platform-id.ts';
import { RunningPlatform, type Order } from '../../../../test/harness/running-platform.ts';
import { runTradewind } from '../../../../test/harness/run-tradewind.ts';

jest.setTimeout(120_000);

let running: RunningPlatform;
let folder: string;
beforeAll(async () => {
  running = await RunningPlatform.start();
  folder = mkdtempSync(path.join(tmpdir(), 'tradewind-import-'));
});
afterAll(async () => {
  rmSync(folder, { recursive: true });
  await running.stop();
});

const HEADING = 'placedAt,orderId,customerId,productId,quantity,unitPrice';
interface Summary {
  rows: number;
  placed: number;
  thereAlready: number;
  rowsSkipped: number;
  pricedOtherwise: number;
  registered: object;
  complete: boolean;
  errors: object[];
}

/** Generates prefixes for orders, customers and products that no other test uses. */
function names(): { o: string; c: string; p: string } {
  const own = randomUUID().slice(0, 8);
  return { o: `o-${own}`, c: `c-${own}`, p: `p-${own}` };
}
function historyOf(lines: string[]): string {
  const file = path.join(folder, `${randomUUID()}.csv`);
  writeFileSync(file, `${[HEADING, ...lines].join('\n')}\n`);
  return file;
}
/** Orders of two rows each, a minute apart. */
function orders({ o, c, p }: ReturnType<typeof names>, count: number): string[] {
  return Array.from({ length: count }, (_, n) => {
    const at = new Date(Date.UTC(2026, 0, 1) + n * 60_000).toISOString();
    return [1, 2].map((k) => `${at},${o}-${n},${c}-${n % 5},${p}-${(n + k) % 7},${k},2.50`);
  }).flat();
}
async function importing(file: string, args: string[] = [], more: Partial<Terminal> = {}) {
  const { code, out, err, shown } = await runTradewind(
    running.platform.folder,
    ['orders', 'import', file, '--json', ...args],
    more,
  );
  return { code, err, shown, ...(out ? (JSON.parse(out) as Summary) : undefined) };
}
async function placedOf({ o }: ReturnType<typeof names>): Promise<Order[]> {
  const { out } = await runTradewind(running.platform.folder, ['orders', 'list', '--limit', '10000', '--json']);
  return (JSON.parse(out) as Order[]).filter(({ orderId }) => orderId.startsWith(`${o}-`));
}

test('a history is replayed: what is unknown is registered, every order is placed and settles', async () => {
  const own = names();
  const ran = await importing(historyOf(orders(own, 30)));
  expect(ran).toMatchObject({
    code: 0,
    err: '',
    rows: 60,
    placed: 30,
    confirmed: 30,
    cancelled: [],
    open: 0,
    thereAlready: 0,
    rowsSkipped: 0,
    pricedOtherwise: 0,
    registered: { customers: 5, products: 7 },
    complete: true,
  });
  expect(ran.shown.match(/^\[█{24}\] 100% {2}60 rows {2}30 placed$/gm)).toHaveLength(1);
  const order = await running.waitForOrder(`${own.o}-3`);
  expect(order).toMatchObject({
    status: 'confirmed',
    customerId: `${own.c}-3`,
    total: { amount: 750 },
    lines: [
      { productId: `${own.p}-4`, quantity: 1 },
      { productId: `${own.p}-5`, quantity: 2 },
    ],
  });
});

test('imported twice, at once too, each order is placed once', async () => {
  const own = names();
  const file = historyOf(orders(own, 20));
  const both = await Promise.all([importing(file), importing(file)]);
  expect(both.map(({ code }) => code)).toEqual([0, 0]);
  expect(both.reduce((sum, { placed = 0 }) => sum + placed, 0)).toBe(20);
  expect(await importing(file)).toMatchObject({
    code: 0,
    placed: 0,
    thereAlready: 20,
    registered: { customers: 0, products: 0 },
  });
  await running.checkLedger();
  expect(await placedOf(own)).toHaveLength(20);
  const product = await running.request<{ received: number }>('GET', `/products/${own.p}-1`);
  expect(product.body.received).toBe(1_000_000);
});

test('rows in error are reported by line and skipped with their order, exit 1; put right, the same file places them whole', async () => {
  const own = names();
  const [a, b, c, d] = ['a', 'b', 'c', 'd'].map((name) => `${own.o}-${name}`) as [string, string, string, string];
  const row = (order = '', more = '1,2.50') => `2026-01-01,${order},${own.c},${own.p},${more}`;
  const ran = await importing(historyOf([row(a), row(b, 'many,2.50'), row(b), row(c, '1'), row(d), row(a, '2,2.50')]));
  expect(ran).toMatchObject({
    code: 1,
    rows: 6,
    placed: 2,
    rowsSkipped: 3,
    errors: [
      { line: 3, reason: 'quantity "many" is not a whole number from 1 to 10,000' },
      { line: 5, reason: 'it has 5 fields where the heading has 6' },
    ],
  });
  expect(ran.shown).toContain('line 3: quantity "many"');
  await running.checkLedger();
  expect((await placedOf(own)).map(({ orderId }) => orderId).sort()).toEqual([a, d]);
  expect(await importing(historyOf([row(a), row(a, '2,2.50'), row(b), row(c), row(d)]))).toMatchObject({
    code: 0,
    placed: 2,
    thereAlready: 2,
  });
  expect(await running.waitForOrder(a)).toMatchObject({ lines: [{ productId: own.p, quantity: 3 }] });
});

test('a history may come through a pipe', async () => {
  const own = names();
  const pipe = path.join(folder, own.o);
  execFileSync('mkfifo', [pipe]);
  const [ran] = await Promise.all([importing(pipe), writeFile(pipe, `${[HEADING, ...orders(own, 3)].join('\n')}\n`)]);
  expect(ran).toMatchObject({ code: 0, rows: 6, placed: 3 });
});

test('an order that was placed with other content is told and left alone', async () => {
  const own = names();
  await importing(historyOf([`2026-01-01,${own.o}-1,${own.c},${own.p},1,2.50`]));
  expect(await importing(historyOf([`2026-01-01,${own.o}-1,${own.c},${own.p},2,2.50`]))).toMatchObject({
    code: 1,
    placed: 0,
    errors: [expect.objectContaining({ line: 2, reason: `order ${own.o}-1 is there already, with other lines` })],
  });
});

test('an order of somebody else under an id of the file is told, and never counted as done', async () => {
  const own = names();
  const {
    customerId,
    productIds: [known],
  } = await running.createShop();
  const row = (n: number, customer = customerId, quantity = 1) =>
    `2026-01-01,${own.o}-${n},${customer},${known},${quantity},10.00`;
  for (const n of [1, 2, 3])
    await running.placeAndSettle({ orderId: `${own.o}-${n}`, customerId, lines: [{ productId: known!, quantity: 1 }] });
  const file = historyOf([row(1), row(2, own.c), row(3, customerId, 2), row(4)]);
  const errors = [
    { line: 3, reason: `order ${own.o}-2 is there already, of customer ${customerId}` },
    { line: 4, reason: `order ${own.o}-3 is there already, with other lines` },
  ].map((error) => expect.objectContaining(error) as object);
  const first = await importing(file);
  expect(first).toMatchObject({ code: 1, placed: 1, thereAlready: 1, rowsSkipped: 2 });
  expect(first.errors).toHaveLength(2);
  expect(first.errors).toEqual(expect.arrayContaining(errors));
  expect(await importing(file, ['--speed', '1000x'])).toMatchObject({
    code: 1,
    placed: 0,
    thereAlready: 2,
    rowsSkipped: 2,
    errors: expect.arrayContaining(errors),
  });
});

test('what the platform knows stays as it is, and an order has its own price', async () => {
  const {
    customerId,
    productIds: [known],
  } = await running.createShop({ stock: 5, price: 700, credit: 5_000 });
  const own = names();
  const ran = await importing(historyOf([`2026-01-01,${own.o}-1,${customerId},${known},2,9.99`]));
  expect(ran).toMatchObject({ code: 0, placed: 1, pricedOtherwise: 0, registered: { customers: 0, products: 0 } });
  expect(await running.waitForOrder(`${own.o}-1`)).toMatchObject({ status: 'confirmed', total: { amount: 1_998 } });
  expect((await running.request('GET', `/products/${known}`)).body).toMatchObject({
    received: 5,
    available: 3,
    price: { amount: 700 },
  });
});

test('ids of any form are kept, shown and found, and a customer may pay in several currencies', async () => {
  const own = names();
  const [order, customer, product] = [`#${own.o}`, `${own.c}@example.com`, `Lamp, ${own.p}`];
  const file = historyOf([
    `2026-01-01,${order},${customer},"${product}",1,$2.50`,
    `2026-01-01,${order}/2,${customer},"${product}",1,€3`,
  ]);
  expect(await importing(file)).toMatchObject({ code: 0, placed: 2, registered: { customers: 2, products: 1 } });
  expect(await importing(file)).toMatchObject({ code: 0, thereAlready: 2 });
  const get = async (...args: string[]) =>
    JSON.parse((await runTradewind(running.platform.folder, [...args, '--json'])).out) as object;
  const placed = await running.waitForOrder(platformId(order));
  expect(await get('orders', 'get', order)).toMatchObject({
    orderId: placed.orderId,
    total: { amount: 250, currency: 'USD' },
  });
  expect(await running.waitForOrder(platformId(`${order}/2`))).toMatchObject({
    status: 'confirmed',
    total: { amount: 300, currency: 'EUR' },
  });
  expect((await runTradewind(running.platform.folder, ['orders', 'get', order])).out).toContain(`${order}\n`);
  expect(await get('customers', 'get', customer)).toMatchObject({ name: customer });
  expect(await get('orders', 'place', '--customer', customer, '--line', product)).toMatchObject({ status: 'placed' });
  expect(await get('products', 'get', product)).toMatchObject({ name: product });
});

test('cancelled orders can be replayed, and end cancelled', async () => {
  const own = names();
  const file = historyOf([`2026-01-01,${own.o}-1,,${own.p},1,2.50`, `2026-01-01,${own.o}-2,${own.c},${own.p},-1,2.50`]);
  expect(await importing(file)).toMatchObject({ code: 1, placed: 1, rowsSkipped: 1, rowsLeftOut: 0 });
  expect(await importing(file, ['--returns', 'skip'])).toMatchObject({ code: 0, thereAlready: 1, rowsLeftOut: 1 });
  expect(await importing(file, ['--returns', 'replay'])).toMatchObject({ code: 0, placed: 1, thereAlready: 1 });
  expect(await running.waitForOrder(`${own.o}-1`)).toMatchObject({
    status: 'confirmed',
    customerId: `guest.${own.o}-1`,
  });
  expect(await running.waitForOrder(`${own.o}-2`)).toMatchObject({ status: 'cancelled', reason: 'payment-declined' });
});

test('what an earlier release has imported, without its prices, is not placed again', async () => {
  const {
    customerId,
    productIds: [known = ''],
  } = await running.createShop({ price: 700 });
  const { o } = names();
  const body = { orderId: o, customerId, paymentMethod: 'card-ok', lines: [{ productId: known, quantity: 3 }] };
  await running.request('POST', '/orders', { key: `import-${o}`, body });
  const rows = [`2026-01-01,${o},${customerId},${known},1,9.99`, `2026-01-01,${o},${customerId},${known},2,7.00`];
  expect(await importing(historyOf(rows))).toMatchObject({ code: 0, placed: 0, thereAlready: 1, pricedOtherwise: 1 });
});

test('credit, stock, currency and payment of what is registered are chosen', async () => {
  const own = names();
  const row = (n: number, quantity: number) => `2026-01-01,${own.o}-${n},${own.c},${own.p}-${n},${quantity},50`;
  const ran = await importing(historyOf([row(1, 2), row(2, 6), row(3, 9)]), [
    '--currency',
    'JPY',
    '--credit-limit',
    '400',
    '--stock',
    '5',
    '--payment-method',
    'card-visa',
  ]);
  expect(ran).toMatchObject({
    code: 0,
    placed: 3,
    confirmed: 1,
    cancelled: [
      { reason: 'stock-rejected', orders: 1, line: 3 },
      { reason: 'credit-rejected', orders: 1, line: 4 },
    ],
  });
  const outcomes = await Promise.all([1, 2, 3].map((n) => running.waitForOrder(`${own.o}-${n}`)));
  expect(outcomes.map(({ status, reason, total }) => [status, reason, total])).toEqual([
    ['confirmed', undefined, { amount: 100, currency: 'JPY' }],
    ['cancelled', 'stock-rejected', { amount: 300, currency: 'JPY' }],
    ['cancelled', 'credit-rejected', { amount: 450, currency: 'JPY' }],
  ]);
});

test('the end tells of orders that ran out of credit, also when run again, and counts an order in parts once', async () => {
  const { customerId } = await running.createShop({ credit: 2_000 });
  const { o, p } = names();
  const file = historyOf(Array.from({ length: 16 }, (_, n) => `2026-01-01,${o},${customerId},${p}-${n},1,1.30`));
  const cancelled = [{ reason: 'credit-rejected', orders: 1, inPart: 1 }];
  expect(await importing(file)).toMatchObject({ code: 1, placed: 1, parts: 1, confirmed: 0, cancelled });
  const again = await runTradewind(running.platform.folder, ['orders', 'import', file]);
  expect([again.code, again.out]).toEqual([1, expect.stringMatching(/credit of EUR 20.00 ran out; .*--revolving/)]);
});

test('with --revolving, orders wait for the credit that paid orders free', async () => {
  const { o, c, p } = names();
  const file = historyOf([1, 2, 3, 4].map((n) => `2026-01-01,${o}-${n},${c},${p},1,12.50`));
  expect(await importing(file, ['--credit-limit', '30', '--revolving'])).toMatchObject({ code: 0, confirmed: 4 });
});

test('a row that is an order keeps its id when the file changes around it', async () => {
  const { c, p } = names();
  const row = (quantity: number) => `2026-01-01,,${c},${p},${quantity},2.50`;
  expect(await importing(historyOf([row(1), row(1)]), ['--row-is-order'])).toMatchObject({ code: 0, placed: 2 });
  const longer = historyOf([row(2), row(1), row(1)]);
  expect(await importing(longer, ['--row-is-order'])).toMatchObject({ code: 0, placed: 1, thereAlready: 2 });
});

test('names that are too long for an id are shown, not their hashes', async () => {
  const long = (name: string) => `${name} with a name that is a good deal longer than an id may be`;
  const [order = '', customer = '', product = ''] = Object.values(names()).map(long);
  await importing(historyOf([`2026-01-01,${order},${customer},${product},1,2.50`]));
  const { out } = await runTradewind(running.platform.folder, ['orders', 'get', order]);
  for (const name of [order, customer, product]) expect(out).toContain(name);
  expect((await runTradewind(running.platform.folder, ['orders', 'list'])).out).toContain(customer);
});

test('gaps are kept, divided by the speed; run again, what is there is passed over without them', async () => {
  const own = names();
  const lines = orders(own, 5); // The five orders span four minutes.
  const begun = Date.now();
  expect(await importing(historyOf(lines.slice(0, 8)), ['--speed', '240x'])).toMatchObject({ code: 0, placed: 4 });
  expect(Date.now() - begun).toBeGreaterThanOrEqual(740);
  await running.checkLedger();
  const again = Date.now();
  expect(await importing(historyOf(lines), ['--speed', '240x'])).toMatchObject({ code: 0, placed: 1, thereAlready: 4 });
  expect(Date.now() - again).toBeGreaterThanOrEqual(240);
  await running.waitForOrder(`${own.o}-4`);
});

test('no more orders than the window are under way; Ctrl-C ends it tidily, and run again it goes on where it was', async () => {
  const own = names();
  const file = historyOf(orders(own, 100));
  const stop = new AbortController();
  const first = importing(file, ['--window', '5'], { interrupted: () => stop.signal });
  const unsettled: number[] = [];
  while ((await running.order(`${own.o}-10`)).status !== 200) {
    unsettled.push(
      (await running.request<{ orders: { placed: number } }>('GET', '/history/counts')).body.orders.placed,
    );
    await sleep(20);
  }
  stop.abort();
  expect(Math.max(...unsettled)).toBeLessThanOrEqual(5);
  const { code, placed = 0, complete } = await first;
  expect({ code, complete }).toEqual({ code: 130, complete: false });
  expect(placed).toBeLessThan(100);
  expect(await importing(file)).toMatchObject({ code: 0, placed: 100 - placed, thereAlready: placed });
});

test('killed in the middle and run again, no order is lost or placed twice, and the ledger holds', async () => {
  const own = names();
  const file = historyOf(orders(own, 60));
  const child: ChildProcess = spawn(
    process.execPath,
    [path.join(import.meta.dirname, '../../cli.ts'), 'orders', 'import', file, '--window', '5'],
    {
      env: { ...process.env, NODE_OPTIONS: '', DATA: running.platform.folder },
      stdio: 'ignore',
    },
  );
  const exited = once(child, 'exit');
  await running.waitForOrder(`${own.o}-20`, () => true);
  child.kill('SIGKILL');
  await exited;
  expect(child.signalCode).toBe('SIGKILL');
  const ran = await importing(file);
  expect(ran).toMatchObject({ code: 0, rows: 120 });
  expect((ran.placed ?? 0) + (ran.thereAlready ?? 0)).toBe(60);
  expect(ran.thereAlready).toBeGreaterThan(0);
  expect(await running.checkLedger()).toMatchObject({ holds: true, inFlight: 0 });
  expect(new Set((await placedOf(own)).map(({ orderId }) => orderId)).size).toBe(60);
});
