import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { generateOpenApi } from '@tradewind/chassis/http/openapi.ts';
import { parse } from 'csv-parse/sync';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { inspect } from '../systems/runtime/manifest.ts';
import { bookshop } from './conformance/bookshop.ts';
import { ShopBed } from './conformance/shop-bed.ts';

const [ADA, LARGE] = [
  { customer: 'a', tenant: 'north' },
  { operator: 'olga', tenant: 'large' },
];

let shop: ShopBed;
beforeAll(async () => {
  shop = await ShopBed.open({});
  await shop.send('POST /readers', { readerId: 'a', name: '=1+1' });
  for (const [readerId, cents] of [
    ['a', 10],
    ['b', 20],
    ['c', 30],
  ])
    await shop.send('POST /purchases', { readerId, cents });
  await shop.expectLedgerToHold();
  await shop.sql(
    `insert into TABLES.accounts (tenant, id, cents) select 'large', 'r' || n, n from generate_series(1, 9000) n`,
  );
}, 60_000);
afterAll(() => shop.bed.close());

test("a list without a filter has the tenant's rows only, in pages", async () => {
  const first = (await shop.send('GET /accounts?limit=2&least=')).body;
  expect(first.items).toEqual([
    { readerId: 'a', name: '=1+1', cents: 10 },
    { readerId: 'b', cents: 20 },
  ]);
  expect((await shop.send(`GET /accounts?cursor=${first.nextCursor}`)).body).toEqual({
    items: [{ readerId: 'c', cents: 30 }],
  });
  expect((await shop.send('GET /accounts?least=30')).body.items).toHaveLength(1);
});

test('a single query gets a parameter `limit` of its own', async () => {
  expect((await shop.send('GET /accounts/a?limit=1')).body).toMatchObject({ readerId: 'a' });
  expect((await shop.send('GET /accounts/a?limit=0')).body).toMatchObject({ code: 'row-unknown' });
});

test('a route of its own shape runs queries for its tenant and its owner, after the writes that it is given', async () => {
  const west = { operator: 'olga', tenant: 'west' };
  const { after } = (await shop.send('POST /purchases', { readerId: 'w', cents: 7 }, west)).body;
  expect((await shop.send(`GET /statements/w?withList=true&after=${after}`, undefined, west)).body).toEqual({
    cents: 7,
    listed: 1,
  });
  const asAda = (target: string) => shop.send(`GET /statements/${target}`, undefined, ADA);
  expect([(await asAda('a')).body, (await asAda('b')).body]).toEqual([{ cents: 10 }, {}]);
  // The list forgets to filter by its owner.
  expect((await asAda('a?withList=true')).status).toBe(500);
});

test('a read with `after` shows that write', async () => {
  const south = { operator: 'olga', tenant: 'south' };
  for (let cents = 1; cents <= 5; cents += 1) {
    const { after } = (await shop.send('POST /purchases', { readerId: '007', cents: 1 }, south)).body;
    expect((await shop.send(`GET /accounts/007?after=${after}`, undefined, south)).body).toEqual({
      readerId: '007',
      cents,
    });
  }
});

test.each([
  ['least=-1', 'Too small'],
  ['least=many', 'expected number'],
  ['least=9999999999', 'out of range'],
  ['lest=1', 'lest'],
  ['cursor=5', 'cursor-invalid'],
])('?%s is refused with its cause', async (parameter, cause) => {
  const { status, body } = await shop.send(`GET /accounts?${parameter}`);
  expect([status, JSON.stringify(body)]).toEqual([422, expect.stringContaining(cause)]);
});

test.each([
  ['/accounts', 403],
  ['/accounts/a', 200],
  ['/accounts/b', 403],
  ['/accounts/a?tenant=large', 403],
  ['/my-accounts', 500],
  ['/my-accounts?format=csv', 500],
])("a customer who asks for %s gets %i, and never another's row", async (path, expected) => {
  expect((await shop.send(`GET ${path}`, undefined, ADA)).status).toBe(expected);
});

test('a short list comes as one CSV file, in which a formula is a text', async () => {
  const { headers, body } = await shop.send('GET /accounts?format=csv');
  expect(headers['content-disposition']).toBe('attachment; filename="accounts.csv"');
  expect(body).toBe(`\uFEFF"readerId","name","cents"\r\n"a","'=1+1",10\r\n"b",,20\r\n"c",,30\r\n`);
});

test('a long list is streamed whole, and clients that leave free their places', async () => {
  const begin = (method = 'GET') => shop.begin(`${method} /accounts?format=csv`, undefined, LARGE);
  const unread = [await begin('HEAD'), await begin(), await begin(), await begin()];
  expect(unread.map(({ status, rest }) => [status, rest !== undefined])).toEqual([
    [200, false],
    [200, true],
    [200, true],
    [503, false],
  ]);
  for (const { rest } of unread) rest?.destroy();
  await waitUntil('a place is free', async () => (await begin('HEAD')).status === 200);
  const { body } = await shop.send('GET /accounts?format=csv', undefined, LARGE);
  const cents = parse<{ cents: string }>(body, { bom: true, columns: true }).map((row) => Number(row.cents));
  expect(cents.sort((a, b) => a - b)).toEqual(Array.from({ length: 9_000 }, (_, at) => at + 1));
});

test('OpenAPI has the input, the row and the CSV', () => {
  const { paths } = Object(generateOpenApi(inspect(bookshop().office), { title: 'books', version: '1' }));
  const { parameters, responses } = paths['/accounts'].get;
  expect(parameters[0]).toMatchObject({ name: 'least', required: false, schema: { type: 'integer', minimum: 0 } });
  expect(Object.keys(responses[200].content)).toEqual(['application/json', 'text/csv', 'text/event-stream']);
  expect(responses[200].content['application/json'].schema.properties.items.items.required).toEqual([
    'readerId',
    'cents',
  ]);
});
