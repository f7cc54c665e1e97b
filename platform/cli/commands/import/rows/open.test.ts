import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { generateOpenApi } from '@tradewind/chassis/http/openapi.ts';
import { defineRoute } from '@tradewind/chassis/http/route.ts';
import { BYTE_ORDER_MARK, toCsvLine } from '@tradewind/core/tables/query/csv.ts';
import { money } from '@tradewind/messages/money.ts';
import * as fc from 'fast-check';
import { z } from 'zod';
import { workbook, type Cell } from '../../../../../test/fixtures/workbook.ts';
import { openZone } from '../../../spreadsheets/values/zones.ts';
import type { ReadingOptions } from '../options.ts';
import { createRowCheck } from '../route/check.ts';
import { findRoute } from '../route/route.ts';
import { withRows } from './open.ts';

const body = z.strictObject({
  name: z.string().regex(/^\p{L}+$/u),
  note: z.string(),
  beds: z.int(),
  area: z.number().nullable(),
  open: z.boolean(),
  kind: z.enum(['single', 'suite']),
  built: z.iso.date(),
  seen: z.iso.datetime(),
  price: money,
  remark: z.string().nullable(),
  extra: z.json(),
  tags: z.array(z.string()),
  address: z.object({ zip: z.string(), floor: z.int().nullable() }),
});
const declared = defineRoute({
  method: 'POST',
  path: '/rooms/{roomId}',
  operationId: 'describeRoom',
  summary: '',
  tag: 'Rooms',
  audience: 'public',
  roles: [],
  idempotent: true,
  body: body.partial(),
  responses: {},
  problems: [],
  handle: async () => ({ status: 200 }),
});
const describe = (route = declared) => generateOpenApi({ routes: [route], problems: {} }, { title: '', version: '' });
const folder = mkdtempSync(path.join(tmpdir(), 'tradewind-rows-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Reads a file as a dry run does. @returns the body of each row, or why it is refused */
function read(text: string | Uint8Array, options: ReadingOptions = {}, target = '/rooms/101'): Promise<unknown[]> {
  const [file, route] = [path.join(folder, 'rooms'), findRoute(describe(), 'POST', target)];
  const check = createRowCheck(route);
  writeFileSync(file, text);
  return withRows(file, route, options, async (rows) => {
    const found = [];
    for await (const row of rows.read())
      found.push('reason' in row ? `${row.line}: ${row.reason}` : (check(row.values) ?? row.body));
    return found;
  });
}

const zone = openZone('Europe/Berlin');
const price = (amount: number, currency: string) => ({ price: { amount, currency } });

test.each<[string, unknown[], ReadingOptions?]>([
  ['Rooms of 2026\n\nNAME;Open;Kind\nZoë;WAHR;Suite', [{ name: 'Zoë', open: true, kind: 'suite' }]],
  ['ZIP,Address floor,beds\n01067,,\n,,2', [{ address: { zip: '01067', floor: null } }, { beds: 2 }]],
  [
    'area;beds\n1.250;2\n0,123456789;3',
    [
      { area: 1250, beds: 2 },
      { area: 0.123456789, beds: 3 },
    ],
  ],
  [
    "note;area\n'+49 30;'-12.50\n'-' is none;\n'tis;",
    [{ note: '+49 30', area: -12.5 }, { note: "'-' is none" }, { note: "'tis" }],
  ],
  ['\ufeff"name","kind","area"\r\n"","","1,5"', [{ area: 1.5 }]],
  ['\ufeff"beds","area"\r\n2,"-1.250"', [{ beds: 2, area: -1.25 }]],
  ['beds;area\n1.406;2,5', [{ beds: 1406, area: 2.5 }]],
  ['area\n1.250', [{ area: 1.25 }], { decimal: 'point' }],
  ['built\n01/02/1985\n13/02/1985', [{ built: '1985-02-01' }, { built: '1985-02-13' }]],
  [
    'seen\n2026-07-01 12:00\n2026-07-01T12:00:00-01:00',
    [{ seen: '2026-07-01T10:00:00Z' }, { seen: '2026-07-01T13:00:00Z' }],
    { zone },
  ],
  ['price\n€19.99\n500 JPY\nKWD 1.250', [price(1999, 'EUR'), price(500, 'JPY'), price(1250, 'KWD')]],
  ['price,currency\n$12,cad\n,EUR', [price(1200, 'CAD'), {}]],
  ['price.amount,price.currency\n12,EUR', [price(12, 'EUR')]],
  [',tags,note\n0,"[""a""]","x\r\ny"', [{ tags: ['a'], note: 'x\ny' }]],
  [
    'Betten,Old\n2,x\n,y',
    [{ beds: 2 }, { beds: 1 }],
    { column: [['beds', 'Betten']], ignore: ['old'], set: [['beds', '1']] },
  ],
  [
    '\ufeff{"note":"a\u2028b"}\r\n\r\n[]\r\n{"beds":2}',
    [{ note: 'a\u2028b', beds: 1 }, '3: the line is not a JSON object', { beds: 2 }],
    { set: [['beds', '1']] },
  ],
])('%j is read by the schema', async (...[text, rows, options]) => {
  expect(await read(text, options)).toEqual(rows);
});

test.each([
  ['beds\n2.5', 'is not a whole number'],
  ['kind\nattic', 'kind: Invalid option'],
  ['price\n0.125 EUR', 'has more decimals than EUR'],
  ['price\n$5', 'does not say which currency'],
  ['price,currency\n€5,USD', 'is not in USD'],
  ['price.amount,currency\n12.00,EUR', 'is not in minor units'],
  ['built\n13/02/85', 'a year of four digits'],
  ['built\n45000', 'a year of four digits'],
  ['built\n2026-01-01 09:00', 'has a time of day'],
  ['seen\n2026-10-25 02:30', 'a change of the clocks'],
  ['seen\n2026-03-29 02:30', 'a change of the clocks'],
  ['seen\n2026-01-01 09:00 CST', 'abbreviates its time zone'],
  ['note\n4.00638E+12', 'has lost digits'],
  ['note\n#REF!', 'the error of a formula'],
  ['name,note\nSmith, John,x', 'a column without a name'],
  ['name,note\nSmith', 'only 1 of 2 cells'],
])('the row of %j is refused', async (text, reason) => {
  expect(await read(text, { zone })).toEqual([expect.stringContaining(reason)]);
});

test.each([
  ['beds\n2\n1.000', 'line 3: beds: "1.000" can be read in two ways; give --decimal point or --decimal comma'],
  ['beds;area;price\n1.406;2,5;€2.50', 'can be read in two ways'],
  ['\ufeff"beds"\r\n"1.250"', 'can be read in two ways'],
  ['built\n01/02/2026', '--dates dmy or --dates mdy'],
  ['seen\n2026-01-31', 'give --zone'],
  ['Price amount,currency\n12,EUR', 'no field of the route fits the column "Price amount"'],
  ['name,Name\na,b', 'columns 1 and 2 both fill name'],
  ['[{"beds":2}]', 'one JSON object on each line'],
])('the file %j is refused as a whole', async (text, message) => {
  await expect(read(text)).rejects.toThrow(message);
});

test('a parameter of the path needs a column, and no cell leads to another path', async () => {
  await expect(read('beds\n2', {}, '/rooms/{roomId}')).rejects.toThrow('no column for roomId');
  expect(await read('roomId\n..\na/b', {}, '/rooms/{roomId}')).toEqual([
    '2: roomId: ".." cannot be a part of a path',
    '3: roomId: "a/b" cannot be a part of a path',
  ]);
});

test('a route without idempotency keys takes no file', () => {
  expect(() => findRoute(describe({ ...declared, idempotent: false }), 'POST', '/rooms/1')).toThrow(
    'could take effect twice',
  );
});

test.each<[string, Cell, unknown]>([
  ['note', ['s="2"', '1067'], { name: 'Blue', note: '01067' }],
  ['note', ['s="2" t="n"', '7', '3+4'], { name: 'Blue', note: '00007' }],
  ['note', ['s="0"', '1067'], { name: 'Blue', note: '1067' }],
  ['beds', ['s="2"', '12'], { name: 'Blue', beds: 12 }],
  ['note', ['t="str"', '', '""'], { name: 'Blue' }],
  ['beds', ['', '', '1+2'], expect.stringContaining('a formula without a result')],
])("a workbook's cell for %s, %j, is read as it is shown", async (column, cell, expected) => {
  const [row] = await read(
    workbook({
      Rooms: [
        ['name', column],
        ['Blue', cell],
      ],
    }),
  );
  expect(row).toEqual(expected);
});

const toExport = (rows: object[]) =>
  BYTE_ORDER_MARK + [Object.keys(rows[0] ?? {}), ...rows.map(Object.values)].map(toCsvLine).join('');

test('an export is read as the rows that it was made of', async () => {
  const parts = [...`''""=+-@＝;,|( \t\r\n\u00a0\ufeff\\aë😀`, '\r\n', '12.50', '007', '#N/A', '4.00638E+12', 'null'];
  const text = fc.string({ unit: fc.constantFrom(...parts), maxLength: 5 });
  const thousandths = fc.integer({ min: -9_999, max: 9_999 }).map((each) => each / 1_000);
  const number = fc.oneof(
    thousandths,
    fc.double({ noNaN: true, noDefaultInfinity: true }).map((each) => each + 0),
  );
  const time = fc
    .date({ min: new Date('0001-01-01'), max: new Date('9999-12-31'), noInvalidDate: true })
    .map((each) => each.toISOString());
  const row = fc.record({
    note: text,
    beds: fc.maxSafeInteger(),
    area: fc.option(number),
    open: fc.boolean(),
    built: time.map((each) => each.slice(0, 10)),
    seen: time,
    price: fc.record({ amount: fc.nat(), currency: fc.constantFrom('EUR', 'KWD') }),
    tags: fc.array(text, { maxLength: 2 }),
    extra: fc.option(fc.oneof(text, number, fc.boolean(), fc.dictionary(text, text, { maxKeys: 2 }))),
    remark: fc.option(text),
  });
  const property = fc.property(fc.array(row, { minLength: 1 }), async (rows) => {
    expect(await read(toExport(rows))).toEqual(rows);
  });
  await fc.assert(property, { seed: 1, numRuns: 100 });
}, 60_000);

test("the lines of an export's long text do not become rows", async () => {
  const rows = [{ note: 'a line of a letter,1\n'.repeat(8_000), beds: 2 }];
  expect(await read(toExport(rows))).toEqual(rows);
});
