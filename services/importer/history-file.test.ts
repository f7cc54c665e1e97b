import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { openHistoryFile, type HistoryFileOptions } from './history-file.ts';
import { readHistory } from './read-history.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'tradewind-cli-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Reads a file's content, and returns each order with its products. */
async function read(content: string | Buffer, how: HistoryFileOptions = {}): Promise<object[]> {
  const file = path.join(folder, 'history.csv');
  writeFileSync(file, content);
  const history = await openHistoryFile(file, how);
  const options = { forms: {}, usesTime: true, stop: new AbortController().signal };
  const batches = [];
  try {
    for await (const { order, failures } of await readHistory(history, options)) batches.push(order ?? failures);
  } finally {
    await history.close();
  }
  return batches;
}

const TABLE = `placedAt,orderId,customerId,productId,quantity,unitPrice,note
2026-05-01,o-1,c-1,lamp,2,12.50,Café
2026-05-01,o-1,c-1,mug,1,3.00,
`;
const swap = (from: string, to: string) => TABLE.replaceAll(from, to);
const utf16be = () => Buffer.from(`\ufeff${TABLE}`, 'utf16le').swap16();

test.each<[string, () => string | Buffer]>([
  ['a byte order mark', () => `\ufeff${TABLE}`],
  ['UTF-16', () => Buffer.from(`\ufeff${TABLE}`, 'utf16le')],
  ['UTF-16, the high byte first', utf16be],
  ['UTF-16 without a mark', () => Buffer.from(TABLE, 'utf16le')],
  ['Windows-1252', () => Buffer.from(TABLE, 'latin1')],
  ['semicolons', () => swap(',', ';')],
  ['tabs', () => swap(',', '\t')],
  ["Excel's line that names the separator", () => `sep=;\r\n${swap(',', ';')}`],
  ['line ends of old Macs', () => swap('\n', '\r')],
  ['a title, and an empty row', () => `Orders of May, all shops\n,,,,,,\n${TABLE}`],
  ['names in words', () => swap('placedAt,orderId', 'Placed at, ORDER_ID ')],
  ['empty rows, and a total', () => `${swap('\n2026', '\n,,,,,,\n\n2026')}Total,,,,3,28.00,\n`],
  ['a sum in a row without a name', () => `${TABLE},,,,3,28.00,\n`],
  [
    'totals by other names',
    () => `${TABLE},,,Order total,3,15.50,\n,,,Gesamtbetrag,3,15.50,\n,,,Sous-total,3,15.50,\n`,
  ],
  ['totals of months', () => `${TABLE}Total May,,,,3,28.00,\n,,,Total 2026,3,28.00,\n`],
  [
    'its heading again, as files that were put together have it',
    () => TABLE.replace(/\n(?=.*mug)/, `\n\ufeff${TABLE.split('\n')[0]}\n`),
  ],
  ['pieces as fractions', () => swap(',2,', ',2.0,')],
  ['blanks after the first row', () => swap('2026-05-01,o-1,c-1,mug', ',o-1,,mug')],
  [
    'two columns of statuses',
    () => swap('note\n', 'Order status,Payment status\n').replace('Café\n', 'open,paid\n').replace('3.00,', '3.00,,'),
  ],
  ['blanks for the order id too', () => swap('2026-05-01,o-1,c-1,mug', ',,,mug')],
])('a file with %s is read as one without', async (_, content) => {
  const expected = await read(TABLE);
  expect(expected).toMatchObject([{ total: { amount: 2_800 }, lines: [{ quantity: 2 }, { quantity: 1 }] }]);
  expect(await read(content())).toEqual(expected);
});

test('a row that lacks its product is told, and not taken for a total', async () => {
  expect(await read(TABLE.replace('2026-05-01,o-1,c-1,mug', ',,,'))).toMatchObject([
    [{ line: 3, reason: 'productId is blank' }],
  ]);
});

test('columns that change places within a file are told', async () => {
  const later = 'placedAt,orderId,customerId,productId,unitPrice,quantity,note\n2026-05-02,o-2,c-1,mug,25.00,2,\n';
  await expect(read(TABLE + later)).rejects.toThrow('line 4 names the columns in another order than line 1');
});

test.each([
  ['shift_jis', '8d828bb4', '高橋'],
  ['gbk', 'cca8b5c6bedf', '台灯具'],
  ['windows-1250', '62b96b', 'bąk'],
  ['windows-1251', 'cbe0ecefe0', 'Лампа'],
])('a few letters in %s get a warning, and are read once their encoding is named', async (encoding, letters, name) => {
  const [before = '', after = ''] = swap('Café', '').split('lamp');
  const content = Buffer.concat([Buffer.from(before), Buffer.from(letters, 'hex'), Buffer.from(after)]);
  const warnings: string[] = [];
  const warn = (line: string) => void warnings.push(line);
  await read(content, { warn });
  expect(await read(content, { encoding, warn })).toMatchObject([{ lines: [{ product: { name } }, {}] }]);
  expect(warnings).toEqual([expect.stringMatching(/history.csv is read as Windows-1252.* say --encoding NAME/)]);
});

test('what stands for nothing is nothing', async () => {
  const guest = { isGuest: true, customer: { name: 'guest.o-1' } };
  for (const nothing of ['NULL', 'n/a', '-', String.raw`\N`])
    expect(await read(swap('c-1', nothing))).toMatchObject([guest]);
  expect(await read(swap('c-1', 'Null'))).toMatchObject([{ isGuest: false }]);
});

test('what the first row of an order says is not taken for the next order', async () => {
  expect(await read(`${TABLE},o-2,,mug,1,3.00,\n`)).toMatchObject([
    { name: 'o-1' },
    [{ line: 4, reason: expect.stringContaining('placedAt "" is not a time') }],
  ]);
});

test('a file that names no columns is told by the line that was taken for their names', async () => {
  await expect(read('Orders\nfoo,bar,orderId\n1,2,3\n')).rejects.toThrow(
    /history.csv: line 2 names no column placedAt, productId, quantity, unitPrice/,
  );
  await expect(read('')).rejects.toThrow(/is empty/);
  await expect(read(Buffer.from('PK\u0003\u0004\0\0'))).rejects.toThrow(
    /this is an archive, but not a complete .xlsx workbook; unpack it, or save it as CSV/,
  );
});

test('a question is asked only of a file that was read whole', async () => {
  const file = path.join(folder, 'history.csv');
  writeFileSync(file, TABLE.replaceAll('2026-05-01', '01/02/2026'));
  const history = await openHistoryFile(file);
  const reading = (stop: AbortSignal) => readHistory(history, { forms: {}, usesTime: true, stop });
  await expect(reading(new AbortController().signal)).rejects.toThrow('say --dates dmy or --dates mdy');
  await expect(reading(AbortSignal.abort())).resolves.toBeDefined();
  await history.close();
});

test('nothing of a file that was put into UTF-8 is left behind', async () => {
  const listCopies = () => readdirSync(tmpdir()).filter((name) => name.startsWith('tradewind-import-'));
  const before = listCopies();
  await read(utf16be());
  const added = listCopies().filter((name) => !before.includes(name));
  // A test in another process may have a copy there for a moment.
  await waitUntil('the copies are gone', () => !listCopies().some((name) => added.includes(name)), {
    withinMs: 30_000,
  });
});
