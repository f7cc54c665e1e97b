import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { splitOrder, type OrderBatch } from './assemble-orders.ts';
import { openHistoryFile } from './history-file.ts';
import { readHistory, type ReadingOptions } from './read-history.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'tradewind-cli-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const HEADING = 'placedAt,orderId,customerId,productId,quantity,unitPrice';
async function batches(...lines: string[]): Promise<OrderBatch[]> {
  return read(`${[HEADING, ...lines].join('\n')}\n`);
}
async function read(
  content: string,
  { usesTime = true, ...choices }: ReadingOptions['choices'] & { usesTime?: boolean } = {},
): Promise<OrderBatch[]> {
  const file = path.join(folder, 'history.csv');
  writeFileSync(file, content);
  const all: OrderBatch[] = [];
  const history = await openHistoryFile(file, { optional: usesTime ? [] : ['placedAt'] });
  const options = { forms: {}, usesTime, choices, stop: new AbortController().signal };
  for await (const batch of await readHistory(history, options)) all.push(batch);
  await history.close();
  return all;
}
const row = (orderId: string, productId = 'p-1', more = '1,1.00') => `2026-05-01,${orderId},c-1,${productId},${more}`;
const said = (all: OrderBatch[]) =>
  all.flatMap(({ failures }) => failures.map(({ line, reason }) => `${line}: ${reason}`));
const orders = (all: OrderBatch[]) =>
  all.flatMap(({ order }) =>
    order
      ? [`${order.orderId}:${order.lines.map(({ product, quantity }) => `${product.id}x${quantity}`).join('+')}`]
      : [],
  );

test('rows that stand together are an order; a product that stands twice in it is added up', async () => {
  const all = await batches(row('o-1', 'p-1', '2,1.00'), row('o-1', 'p-2'), row('o-1', 'p-1', '3,1.00'), row('o-2'));
  expect(orders(all)).toEqual(['o-1:p-1x5+p-2x1', 'o-2:p-1x1']);
  expect(all.map(({ rows, order }) => [rows, order?.total.amount])).toEqual([
    [3, 600],
    [1, 100],
  ]);
});

test('columns in another order, further ones, quotes, a byte order mark and line ends of Windows are all well', async () => {
  const all = await read(
    '\ufeffnote,quantity,unitPrice,productId,customerId,orderId,placedAt\r\n"a, ""b""",2,1.00,p-1,c-1,o-1,2026-05-01\r\n\r\n',
  );
  expect([orders(all), said(all)]).toEqual([['o-1:p-1x2'], []]);
});

test('the last row needs no line end', async () => {
  expect(orders(await read(`${HEADING}\n${row('o-1')}`))).toEqual(['o-1:p-1x1']);
});

test('a row in error is told by its line and takes its order with it, and no other', async () => {
  const all = await batches(
    row('o-1'),
    row('o-2', 'p-1', 'two,1.00'),
    row('o-2', 'p-2'),
    row('o-3'),
    `${row('o-4')},more`,
    row('o-5'),
  );
  expect(orders(all)).toEqual(['o-1:p-1x1', 'o-3:p-1x1', 'o-5:p-1x1']);
  expect(said(all)).toEqual([
    '3: quantity "two" is not a whole number from 1 to 10,000',
    '6: it has 7 fields where the heading has 6',
  ]);
});

test('an id that was used again on another day is told, and makes no one order of two', async () => {
  const later = (date: string, productId: string) => row('o-1', productId).replace('2026-05-01', date);
  for (const usesTime of [true, false])
    expect(said(await read([HEADING, row('o-1'), later('2027-05-01', 'p-2')].join('\n'), { usesTime }))).toEqual([
      '3: order o-1 is of "2026-05-01" on line 2, and of "2027-05-01" here; two orders need two ids',
    ]);
  expect(orders(await batches(row('o-1'), later('2026-05-01 23:59', 'p-2')))).toEqual(['o-1:p-1x1+p-2x1']);
});

test('rows that the file has twice, as overlapping exports do, do not double an order', async () => {
  const all = await batches(row('o-1'), row('o-1'), row('o-2'), row('o-3'), row('o-2'), row('o-3', 'p-2'));
  expect(orders(all)).toEqual(['o-1:p-1x2', 'o-3:p-1x1+p-2x1']);
  expect(said(all)).toEqual(['6: order o-2 has the same row on line 4 already; import files that overlap one by one']);
});

test('an amount without a currency is in that of all others', async () => {
  const said = async (...prices: string[]) => {
    const all = await batches(...prices.map((price, n) => row(`o-${n}`, 'p-1', `1,${price}`)));
    return all.map(({ order }) => `${order?.total.currency}${order?.isCurrencyAssumed ? '?' : ''}`).join(' ');
  };
  expect(await said('£1', '1')).toBe('GBP GBP');
  expect(await said('1', '$1')).toBe('USD? USD?');
  expect(await said('£1', '1', '1 CHF')).toBe('GBP EUR? CHF');
});

test('a quote left open spoils its own line and order only', async () => {
  const all = await batches(row('o-1'), row('o-2'), row('o-2', '"p-2'), row('o-3', '"p-1"'), row('o-4'));
  expect(orders(all)).toEqual(['o-1:p-1x1', 'o-3:p-1x1', 'o-4:p-1x1']);
  expect(said(all)).toEqual([
    '4: a quotation mark opens a field and does not close it; add the missing one, or delete this one',
  ]);
});

test('a quoted note may have line breaks and quotes in it: the order is whole, and lines are counted as the file has them', async () => {
  const all = await read(
    `${HEADING},note\n${row('o-1')},"Please ring\r\n\r\n""twice"", thanks"\n${row('o-1', 'p-2')},\n${row('o-2', 'p-1', 'two,1.00')},\n`,
  );
  expect([orders(all), said(all)]).toEqual([
    ['o-1:p-1x1+p-2x1'],
    ['6: quantity "two" is not a whole number from 1 to 10,000'],
  ]);
});

test('rows of one order are brought together, and orders into the order of their time', async () => {
  const at = (day: number, rest: string) => `2026-05-0${day},${rest}`;
  const all = await batches(
    at(3, 'o-3,c-1,p-1,1,1.00'),
    at(2, 'o-2,c-1,p-1,1,1.00'),
    ',o-1,,p-0,1,1.00',
    at(1, 'o-1,c-1,p-1,1,1.00'),
    ',o-3,,p-2,1,1.00',
  );
  expect([orders(all), said(all)]).toEqual([['o-1:p-0x1+p-1x1', 'o-2:p-1x1', 'o-3:p-1x1+p-2x1'], []]);
  expect(all.map(({ bytes }) => bytes)).toEqual([...all.map(({ bytes }) => bytes)].sort((a, b) => a - b));
});

test('a row whose order cannot be told may be of the order in front or behind: neither is placed, and all others are', async () => {
  const all = await batches(
    row('o-1'),
    row('o-2'),
    row(''),
    row('o-3'),
    row('o-4'),
    'o-4,c-1,p-2,1,1.00',
    row('o-5'),
    row('o-6'),
  );
  expect([orders(all), said(all)]).toEqual([
    ['o-1:p-1x1', 'o-6:p-1x1'],
    [
      '4: orderId is blank; order o-2 may end with it, and is not placed',
      '5: order o-3 may begin with line 4, which is in error',
      '7: it has 5 fields where the heading has 6; order o-4 may end with it, and is not placed',
      '8: order o-5 may begin with line 7, which is in error',
    ],
  ]);
  expect(all.map(({ rows }) => rows)).toEqual([1, 2, 1, 2, 1, 1]);
});

test('a row with too many fields takes its own order with it, where its id is in its place', async () => {
  const all = await batches(row('o-1'), row('o-2', 'p-1', '1,12,50'), row('o-2', 'p-2'), row('o-3'));
  expect([orders(all), said(all)]).toEqual([
    ['o-1:p-1x1', 'o-3:p-1x1'],
    ['3: it has 7 fields where the heading has 6'],
  ]);
});

test('rows of empty fields, as spreadsheets leave them behind, are no rows', async () => {
  expect([orders(await batches(row('o-1'), ',,,,,', row('o-1', 'p-2'), ',,,,,'))]).toEqual([['o-1:p-1x1+p-2x1']]);
});

test('an order has its own prices: a product at two of them stands there as two', async () => {
  const all = await batches(row('o-1', 'lamp', '1,0.00'), row('o-1', 'lamp', '2,12.50'), row('o-2', 'lamp', '2,10.00'));
  expect(
    all.map(({ order }) => [order?.total.amount, order?.lines.map(({ product, variantOf }) => [product, variantOf])]),
  ).toEqual([
    [
      2_500,
      [
        [{ id: 'lamp', name: 'lamp' }, undefined],
        [{ id: 'lamp.at-12.50', name: 'lamp at EUR 12.50' }, 'lamp'],
      ],
    ],
    [2_000, [[{ id: 'lamp', name: 'lamp' }, undefined]]],
  ]);
});

test('each order is in the currency of its column, whatever case its name is written in', async () => {
  const all = await read(
    `${HEADING},Currency\n${row('o-1')},USD\n${row('o-2')},\n${row('o-3')},JPY\n${row('o-3')},EUR\n`,
  );
  expect(all.map(({ order }) => order?.total)).toEqual([
    { amount: 100, currency: 'USD' },
    { amount: 100, currency: 'EUR' },
    undefined,
  ]);
  expect(said(all)).toEqual(['5: order o-3 is in JPY on line 4, and in EUR here']);
});

const sales = `${HEADING},Financial Status
${row('o-1')},Refunded
${row('o-2')},Paid
${row('o-2', 'p-2', '-1,1.00')},Paid
${row('o-3')},partially_fulfilled
${row('o-4', 'p-1', '-2,1.00')},
${row('o-5').replace('c-1', '')},
`;

test('cancelled orders and returns are left out and told; guests are customers of their own', async () => {
  const all = await read(sales);
  expect(orders(all)).toEqual(['o-2:p-1x1', 'o-3:p-1x1', 'o-5:p-1x1']);
  expect(said(all)).toEqual([
    '2: the order is "Refunded"; --cancelled replay places it, --cancelled skip leaves it out',
    '4: quantity "-1" is a return; --returns replay places it, --returns skip leaves it out',
    '6: quantity "-2" is a return; --returns replay places it, --returns skip leaves it out',
  ]);
  expect(all.map(({ skipped, leftOut }) => [skipped, leftOut])).toEqual([
    [1, 0],
    [1, 0],
    [0, 0],
    [1, 0],
    [0, 0],
  ]);
  expect(all.at(-1)?.order?.customer).toEqual({ id: 'guest.o-5', name: 'guest.o-5' });
});

test('what the user has chosen to leave out is not told', async () => {
  const all = await read(sales, { cancelled: 'skip', returns: 'skip', guests: 'skip' });
  expect([orders(all), said(all)]).toEqual([['o-2:p-1x1', 'o-3:p-1x1'], []]);
  expect(all.map(({ skipped, leftOut }) => [skipped, leftOut])).toEqual([
    [0, 1],
    [0, 1],
    [0, 0],
    [0, 1],
    [0, 1],
  ]);
});

test('cancelled orders and returns can be replayed, each as an order that is undone', async () => {
  const all = await read(sales, { cancelled: 'replay', returns: 'replay' });
  expect(orders(all)).toEqual(['o-1:p-1x1', 'o-2:p-1x1', 'o-2.cancelled:p-2x1', 'o-3:p-1x1', 'o-4:p-1x2', 'o-5:p-1x1']);
  expect(all.map(({ order }) => order?.isUndone)).toEqual([true, false, true, false, true, false]);
  expect(all.map(({ rows }) => rows)).toEqual([1, 1, 1, 1, 1, 1]);
});

test('a status that says nothing is told', async () => {
  const all = await read(
    `${HEADING},status\n${row('o-1')},wc-completed\n${row('o-2')},mauve\n${row('o-3')},Shipped - Delivered to Buyer\n`,
  );
  expect([orders(all), said(all)]).toEqual([
    ['o-1:p-1x1', 'o-3:p-1x1'],
    [
      '3: status "mauve" does not say whether the order went through; say --status mauve=sold or --status mauve=cancelled',
    ],
  ]);
});

test('a file that names a column twice is told, unless it is one that nobody reads', async () => {
  await expect(read(`${HEADING},quantity\n${row('o-1')},3\n`)).rejects.toThrow('line 1 names "quantity" twice');
  expect(orders(await read(`${HEADING},note,note\n${row('o-1')},a,b\n`))).toEqual(['o-1:p-1x1']);
});

test('an order of two customers is told', async () => {
  const all = await batches(row('o-1'), '2026-05-01,o-1,c-2,p-2,1,1.00');
  expect([orders(all), said(all)]).toEqual([[], ['3: order o-1 is of customer c-1 on line 2, and of c-2 here']]);
});

test('an order of more products than one may have is placed in parts, or left out', async () => {
  const lines = Array.from({ length: 31 }, (_, n) => row('o-1', `p-${n}`)).join('\n');
  const all = await read(`${HEADING}\n${lines}\n`);
  const parts = all.flatMap(({ order }) => (order ? splitOrder(order) : []));
  expect(parts.map(({ orderId, lines, total }) => [orderId, lines.length, total.amount])).toEqual([
    ['o-1', 15, 1_500],
    ['o-1.2', 15, 1_500],
    ['o-1.3', 1, 100],
  ]);
  expect(await read(`${HEADING}\n${lines}\n`, { manyProducts: 'skip' })).toMatchObject([
    { order: undefined, leftOut: 31 },
  ]);
});

test('what has very many products is no order', async () => {
  const all = await batches(...Array.from({ length: 10_001 }, (_, n) => row('France', `p-${n}`)));
  expect(said(all)).toEqual(['10002: order France has more than 10,000 products; is orderId another column?']);
});

test('a row without an order id is of the order above only where the file has columns of whole orders', async () => {
  const all = await read('orderId,productId,quantity,unitPrice\no-1,p-1,1,1\n,p-2,1,1\n', { usesTime: false });
  expect([orders(all), said(all)]).toEqual([[], ['3: orderId is blank; order o-1 may end with it, and is not placed']]);
});

test('ids that are written as formulas, so that spreadsheets keep their zeros, are read', async () => {
  expect(orders(await batches('2026-05-01,"=""007""",c-1,="08",1,1.00'))).toEqual(['007:08x1']);
});

test('of very many rows in error in one order the rest are counted', async () => {
  const all = await batches(...Array.from({ length: 1_500 }, () => row('o-1', 'p-1', '0,1')));
  expect(said(all)).toHaveLength(1_000);
  expect(all[0]).toMatchObject({
    skipped: 1_500,
    failures: expect.arrayContaining([expect.objectContaining({ more: 500 })]),
  });
});
