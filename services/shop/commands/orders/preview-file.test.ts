import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { workbook, type Cell } from '../../../../test/fixtures/workbook.ts';
import { runTradewind } from '../../../../test/harness/run-tradewind.ts';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'tradewind-preview-'));
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs a dry run on this content, which needs no platform. */
function preview(content: string[] | Uint8Array, ...args: string[]) {
  const file = path.join(folder, 'sales.csv');
  writeFileSync(file, Array.isArray(content) ? content.join('\n') : content);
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

test('guests and orders in parts are counted once, with the flags that leave them out', async () => {
  const { code, out } = await preview([
    HEADING,
    ...Array.from({ length: 16 }, (_, n) => `o-1,2026-05-01,,p-${n},1,1,EUR,paid`),
  ]);
  expect([code, out]).toEqual([
    0,
    expect.stringMatching(
      /placed +1 order\n +of guests +1 order; --guests skip .*\n +in parts +1 order; --many-products skip/,
    ),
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

const LINES = 'order,customer,product,qty,price';
const lines = (more: string, ...rows: string[]) => [LINES + more, ...rows];

/** A test case: the kind of file, its lines, and for each set of flags the exit code and the expected texts. */
type Kind = [string, string[], ...[flags: string[], code: number, ...texts: string[]][]];

test.each<Kind>([
  [
    'credit that runs out',
    lines('', '1,ada,lamp,1,12.50', '2,ada,lamp,1,12.50', '3,ada,lamp,1,12.50'),
    [['--credit-limit', '30'], 0, '1 order, first on line 4: credit of EUR 30.00 ran out', '--revolving'],
    [['--credit-limit', '30', '--revolving', '--json'], 0, '"cancelled": []'],
  ],
  [
    'credit that runs out though no flag limits it',
    lines(',currency', '1,ada,crane,1,6000000000000,IDR', '2,ada,crane,1,6000000000000,IDR'),
    [[], 1, 'credit of IDR 10,000,000,000,000.00 ran out', '--revolving'],
  ],
  [
    'stock that runs out',
    lines('', '1,ada,lamp,4,1', '2,bo,lamp,4,1'),
    [['--stock', '7'], 0, '1 order, first on line 3: stock ran out; --stock'],
  ],
  [
    'an order beyond a limit',
    lines(',currency', '1,ada,crane,2,6000000000000,IDR', '2,bo,nail,6000,1,IDR', '2,bo,nail,6000,1,IDR'),
    [[], 1, 'order 1 costs more than IDR 10,000,000,000,000.00; make several', 'more than 10,000 pieces of nail'],
  ],
  [
    "a shop's discount of a line",
    ['Name,Lineitem name,Lineitem quantity,Lineitem price,Lineitem discount', '#1,Lamp,2,10.00,4.00'],
    [[], 0, 'EUR 16.00'],
  ],
  [
    'a discount that is not read',
    lines(',Rabatt', '1,ada,lamp,2,10.00,0', '2,ada,mug,1,10.00,0.25'),
    [[], 2, 'column "Rabatt" is not read, and has "0.25" on line 3; --column discountRate=Rabatt'],
    [['--column', 'discountRate=Rabatt'], 0, 'EUR 27.50'],
    [['--column', 'discount='], 0, 'EUR 30.00'],
  ],
  [
    'a discount under another word',
    lines(',Coupon amount', '1,ada,lamp,2,10.00,0.50'),
    [[], 2, '--column discount="Coupon amount"'],
  ],
  [
    'a percentage that is stored as a fraction, as in a workbook',
    lines(',Discount %', '1,ada,lamp,2,10.00,0.15'),
    [[], 2, '--column discountRate="Discount %"'],
  ],
  [
    'the number of a discount, and a count of coupons',
    lines(',discount_id,Discount code,Coupons used', '1,ada,lamp,2,10.00,7,2026,1'),
    [[], 0, 'EUR 20.00'],
  ],
  [
    'a status whose second part undoes the first',
    lines(',status', '1,ada,lamp,1,10,Shipped - Returned to Seller', '2,bo,mug,1,3,Paid - Partially refunded'),
    [[], 1, 'EUR 3.00', 'the order is "Shipped - Returned to Seller"'],
  ],
  [
    'a status that denies a return',
    lines(',Return status', '1,ada,lamp,1,10,Not Returned', '2,bo,mug,1,3,Returned'),
    [[], 2, 'has "Returned" on line 3'],
    [['--column', 'status=Return status', '--cancelled', 'skip'], 0, 'EUR 10.00'],
  ],
  [
    'the discount of a whole order',
    lines(',Order discount', '1,ada,lamp,2,10.00,3.00'),
    [[], 0, 'EUR 20.00', 'note: column "Order discount" is not read, and has "3.00" on line 2'],
  ],
  [
    'a line total that is not price × quantity',
    lines(',Line total', '1,ada,lamp,3,10.00,27.00'),
    [[], 1, 'lineTotal "27.00" is not price × quantity, EUR 30.00; --column unitPrice= takes'],
    [['--column', 'unitPrice='], 0, 'EUR 27.00'],
    [['--column', 'lineTotal='], 0, 'EUR 30.00'],
  ],
  [
    'a smaller total that is not read',
    lines(',Net amount', '1,ada,lamp,3,10.00,27.00'),
    [[], 2, '--column lineTotal="Net amount" --column unitPrice='],
    [['--column', 'lineTotal=Net amount', '--column', 'unitPrice='], 0, 'EUR 27.00'],
  ],
  [
    'a price that grows with the quantity',
    lines('', '1,ada,soup,1,4.10', '2,bo,soup,3,12.30'),
    [[], 2, 'column "price" grows with the quantity', '--column lineTotal=price'],
    [['--column', 'lineTotal=price'], 0, 'EUR 16.40'],
    [['--column', 'unitPrice=price'], 0, 'EUR 41.00', 'note: column "price" grows'],
  ],
  [
    'a status that is not read',
    lines(',Phase', '1,ada,lamp,1,10,shipped', '2,bo,lamp,1,10,voided'),
    [[], 2, 'has "voided" on line 3; --column status=Phase'],
    [['--column', 'status=Phase', '--cancelled', 'skip'], 0, 'EUR 10.00'],
  ],
  [
    'a status that is not read, with only its cancellations in a known word',
    lines(',Stan', '1,ada,lamp,1,10,Zrealizowane', '2,bo,lamp,1,10,Anulowane'),
    [[], 2, 'has "Anulowane" on line 3; --column status=Stan'],
    [['--column', 'status=Stan', '--status', 'Zrealizowane=sold', '--cancelled', 'skip'], 0, 'EUR 10.00'],
  ],
  [
    'a status in unknown words',
    lines(',Status zamówienia', '1,ada,lamp,1,10,wysłane', '2,bo,lamp,1,10,zwrócone'),
    [[], 0, 'note: column "Status zamówienia" is not read'],
    [['--column', 'status=Status zamówienia'], 1, '--status wysłane=sold', '--status zwrócone=cancelled'],
    [
      ['--column', 'status=Status zamówienia', '--status', 'Wysłane=sold', '--status', 'zwrócone=cancelled'],
      1,
      'EUR 10.00',
      'the order is "zwrócone"',
    ],
  ],
  [
    'a currency that is not read',
    lines(',Billing currency', '1,ada,lamp,1,10,CHF'),
    [[], 2, 'has "CHF" on line 2, while amounts are taken for EUR; --column currency="Billing currency"'],
    [['--column', 'currency=Billing currency'], 0, 'CHF 10.00'],
    [['--set', 'currency=CHF'], 0, 'CHF 10.00'],
  ],
  [
    'fees and payouts among the sales',
    lines(',Type', '1,ada,,,-0.30,Fee', '1,ada,lamp,1,10,Sale', ',bank,,,-9.70,Payout', '2,bo,mug,1,3,Sale'),
    [[], 1, '--only Type=Sale'],
    [['--only', 'type=sale'], 0, 'EUR 13.00', '2 rows, as chosen'],
    [['--except', 'Type=Fee', '--except', 'Type=Payout'], 0, 'EUR 13.00'],
    [['--only', 'Type=Sail'], 2, 'leave no row'],
    [['--only', 'Sort=Sale'], 2, 'names no column "Sort"'],
  ],
  [
    "a value to choose by that only an order's first row has",
    lines(',Channel', '1,ada,lamp,1,10,web', '1,,mug,1,3,', '2,bo,lamp,1,10,till', '2,,mug,1,3,'),
    [['--only', 'Channel=web'], 0, 'EUR 13.00'],
    [['--except', 'Channel=web'], 0, 'EUR 13.00'],
  ],
  [
    'no order id, quantity or customer',
    ['product,price', 'tea,2.00', 'tea,2.00', 'Total,4.00'],
    [[], 2, '--row-is-order', '--set quantity=1'],
    [['--row-is-order', '--set', 'quantity=1'], 0, 'of guests        2 orders', 'EUR 4.00'],
  ],
  [
    'customers under an unknown name',
    ['order,Buyer name,product,qty,price', '1,Ada,lamp,1,10'],
    [[], 2, '--column customerId="Buyer name"'],
    [['--guests', 'replay'], 0, 'of guests'],
  ],
  ['a number of a customer with and without .0', lines('', '1,17.0,lamp,1,10', '1,17,mug,1,3'), [[], 0, 'EUR 13.00']],
  [
    'unknown names among many',
    [`${'abcdefghijklm'.split('').join()},ReceiptNo,ArticleKey,SoldQty,Net $ amount`],
    [
      [],
      2,
      "try --column orderId=ReceiptNo --column productId=ArticleKey --column quantity=SoldQty --column lineTotal='Net $ amount';",
      '"m", "ReceiptNo"',
    ],
  ],
  ['no heading', ['1,17,lamp,2,9.50'], [[], 2, 'add a first line that names them']],
  [
    'a line of no pieces',
    lines('', '1,ada,lamp,1,10', '1,ada,mug,0,3'),
    [[], 1, 'EUR 10.00', '--except qty=0'],
    [['--except', 'qty=0'], 0, 'EUR 10.00'],
  ],
  [
    'a quantity by weight',
    lines('', '1,ada,cheese,1.250,8.00'),
    [[], 1, '--fractions piece'],
    [['--fractions', 'piece'], 0, 'EUR 10.00'],
  ],
  [
    'sizes of one product',
    lines(',Size', '1,ada,cap,3,5,S', '2,bo,cap,3,5,L'),
    [['--stock', '3'], 0, 'stock ran out', '--column variant=Size'],
    [['--stock', '3', '--column', 'variant=Size', '--json'], 0, '"confirmed": 2'],
  ],
])('a file with %s is read right, or the cause and the cure are told', async (_, content, ...runs) => {
  for (const [flags, code, ...texts] of runs) {
    const ran = await preview(content, ...flags);
    for (const text of texts) expect(ran.out + ran.err).toContain(text);
    expect([flags, ran.code]).toEqual([flags, code]);
  }
});

const number = (value: string): Cell => ['t="n"', value];
const sale = (order: Cell, customer: Cell = 'ada'): Cell[] => [
  order,
  customer,
  'Lamp, "brass"\nlarge',
  number('2'),
  number('1.1250000000000002'),
  ['s="1"', '46143.416666666664'],
];
const NAMES = [...LINES.split(','), 'date'];

test('a workbook is read with its dates and numbers; a cell that has lost its value is told by its row', async () => {
  const rows = [sale(number('1.23456789012E+11')), sale(number('5.76461413038786E+17')), sale('3', ['t="e"', '#N/A'])];
  const book = workbook({ Sales: [[], NAMES, ...rows], Empty: [] });
  const { out } = await preview(book, '--currency', 'KWD', '--speed', '1x', '--json');
  expect(JSON.parse(out)).toMatchObject({
    totals: ['KWD 2.250'],
    from: '2026-05-01T10:00:00.000Z',
    problems: [
      { line: 4, reason: expect.stringContaining('was shortened by a spreadsheet') },
      { line: 5, reason: expect.stringContaining('is a formula that failed') },
    ],
  });
});

test('of several sheets the user names one', async () => {
  const book = workbook({ May: [NAMES, sale('1')], June: [NAMES, sale('2'), sale('3')] });
  expect(await preview(book)).toMatchObject({ code: 2, err: expect.stringMatching(/"May", "June"; .* --sheet NAME$/) });
  expect(await preview(book, '--sheet', 'July')).toMatchObject({ code: 2, err: expect.stringContaining('no sheet') });
  expect((await preview(book, '--sheet', 'june')).out).toContain('would be placed  2 orders');
});

test('a workbook over the limit is refused before it is unpacked', async () => {
  const book = Buffer.from(workbook({ May: [NAMES] }));
  // This overwrites the unpacked size of the archive's last file.
  book.writeUInt32LE(1e9, book.lastIndexOf('PK\u0001\u0002') + 24);
  expect(await preview(book)).toMatchObject({ code: 2, err: expect.stringContaining('MB unpacked') });
});
