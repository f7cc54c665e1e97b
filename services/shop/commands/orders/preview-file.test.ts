import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { runTradewind } from '../../../../test/run-tradewind.ts';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'tradewind-preview-'));
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Without a platform. */
function preview(lines: string[], ...args: string[]) {
  const file = path.join(folder, 'sales.csv');
  writeFileSync(file, lines.join('\n'));
  return runTradewind(folder, ['orders', 'import', file, '--dry-run', ...args]);
}

const HEADING = 'Order no,Date,Customer,Product,Qty,Price,Currency,Status';
const GOOD = ['o-1,2026-05-01,ada,lamp,2,12.50,EUR,paid', 'o-2,2026-05-03,bo,mug,1,300,JPY,paid'];

test('what would be placed is told without a platform, and what is wrong by its cause', async () => {
  const bad = Array.from({ length: 3_000 }, (_, n) => `x-${n},2026-05-02,ada,lamp,many ${n},1.00,EUR,paid`);
  const { code, out } = await preview([
    HEADING,
    GOOD[0] ?? '',
    ...bad,
    ...GOOD.slice(1),
    'o-3,,ada,lamp,1,1,,refunded',
  ]);
  expect(code).toBe(1);
  expect(out.replace(folder, '')).toBe(`/sales.csv: 3,003 rows; nothing was placed
  would be placed  2 orders
  in total         EUR 25.00, JPY 300
  skipped          3,001 rows
  columns          placedAt "Date", orderId "Order no", customerId "Customer", productId "Product", quantity "Qty", unitPrice "Price", currency "Currency", status "Status"

 ROWS  FIRST LINE  WHAT IS WRONG
3,000           3  quantity "many 0" is not a whole number from 1 to 10,000
    1       3,004  the order is "refunded"; --cancelled replay places it, --cancelled skip leaves it out`);
});

test('a file that is well ends with 0, and JSON has it all', async () => {
  const { code, out } = await preview([HEADING, ...GOOD], '--speed', '1x', '--json');
  expect([code, JSON.parse(out)]).toEqual([
    0,
    expect.objectContaining({
      shop: 'any',
      columns: expect.objectContaining({ orderId: ['Order no'], productId: ['Product'] }),
      rows: 2,
      orders: 2,
      totals: ['EUR 25.00', 'JPY 300'],
      from: '2026-05-01T00:00:00.000Z',
      to: '2026-05-03T00:00:00.000Z',
      problems: [],
      complete: true,
    }),
  ]);
});

test('a pause that a wrong date would make is told', async () => {
  const { out } = await preview([HEADING, 'o-0,1900-01-01,ada,lamp,1,1,EUR,paid', ...GOOD], '--speed', '60x');
  expect(out).toContain('  takes            770 days; the longest pause is 770 days, in front of line 3\n');
});

test('what nobody says of the currency is told', async () => {
  const { out } = await preview([HEADING, 'o-1,2026-05-01,ada,lamp,1,$1,,paid']);
  expect(out).toContain('taken for USD, since the file does not say which it is; --currency CODE does\n');
});

test('guests and orders in parts are counted, with the flags that leave them out', async () => {
  const { code, out } = await preview([
    HEADING,
    ...Array.from({ length: 16 }, (_, n) => `o-1,2026-05-01,,p-${n},1,1,EUR,paid`),
  ]);
  expect([code, out]).toEqual([
    0,
    expect.stringMatching(/of guests +2 orders; --guests skip .*\n +in parts +1 order; --many-products skip/),
  ]);
});

test.each([
  [
    '05/01/2026',
    '12.50',
    ['--speed', '60x'],
    /^tradewind: line 2: "05\/01\/2026" can be a date .*; say --dates dmy or --dates mdy$/,
  ],
  [
    '05/01/2026',
    '1.250',
    [],
    /^tradewind: line 2: "1.250" can be thousands or decimals; say --decimal point or --decimal comma$/,
  ],
])('what can be read in two ways is a question: %s, %s', async (date, price, args, question) => {
  const lines = [HEADING, `o-1,${date},ada,lamp,1,${price},EUR,`];
  expect(await preview(lines, ...args)).toMatchObject({ code: 2, out: '', err: expect.stringMatching(question) });
  expect(await preview(lines, ...args, '--dates', 'dmy', '--decimal', 'comma')).toMatchObject({
    code: price === '1.250' ? 0 : 1,
  });
});

test('the total is what would be charged, and rounded prices are told', async () => {
  const { out } = await preview(['orderId,customerId,productId,quantity,lineTotal', 'o-1,ada,nail,1000,14.00']);
  expect(out).toMatch(/rounded +1 order: .*\n +in total +EUR 10.00/);
});

test.each([
  ['Price (USD)', 'USD 10.00', []],
  ['Preis in £', 'GBP 10.00', []],
  ['price_JPY', 'JPY 10', []],
  ['Price [$]', 'USD 10.00', ['USD']],
  ['ALL IN PRICE', 'EUR 10.00', ['EUR']],
])('prices under %s are %s', async (name, total, assumedCurrencies) => {
  const lines = [`orderId,customerId,productId,quantity,${name}`, 'o-1,ada,lamp,1,10'];
  const { out } = await preview(lines, '--column', `unitPrice=${name}`, '--json');
  expect(JSON.parse(out)).toMatchObject({ totals: [total], assumedCurrencies });
});

test('a table of lines without customers is told of --orders', async () => {
  const { out } = await preview(['order_id,order_item_id,product_id,price,freight_value', 'o-1,1,lamp,10.00,1.00']);
  expect(out).toContain('--orders FILE');
});
