import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { withQuery } from '@tradewind/chassis/http/query-string.ts';
import { contract, route, service, system, z } from 'tradewind';
import { RoutesBed } from './conformance/bed.ts';

const query = z
  .object({
    filter: z.object({ status: z.string(), year: z.int(), isNew: z.boolean() }).partial().strict(),
    copies: z.record(z.string(), z.int()),
    where: z.object({ price: z.object({ below: z.int() }), tag: z.array(z.string()) }).partial(),
    sort: z.array(z.object({ by: z.string() })),
    author: z.union([z.string(), z.object({ id: z.int() })]),
    parsed: z.preprocess((text) => JSON.parse(String(text)), z.object({ page: z.int() })),
    tag: z.array(z.string()),
    text: z.string(),
  })
  .partial();
const books = route('GET', '/books', {
  query,
  answers: { 200: z.unknown() },
  read: (request) => ({ status: 200, body: request.query }),
});

const bed = new RoutesBed();
beforeAll(() => bed.open(system('shelf', { services: [service(contract('books', {}), [books])] })));
afterAll(() => bed.stop());

test.each([
  ['filter[status]=7&filter[year]=1999&filter[isNew]=false', { filter: { status: '7', year: 1999, isNew: false } }],
  ['filter%5Bstatus%5D=lent&filter[year]=', { filter: { status: 'lent' } }],
  ['copies[12]=3', { copies: { 12: 3 } }],
  ['where[price][below]=9&where[tag][]=a&where[tag][]=b', { where: { price: { below: 9 }, tag: ['a', 'b'] } }],
  ['where[tag]=a', { where: { tag: ['a'] } }],
  ['author[id]=4', { author: { id: 4 } }],
  ['author="ada"', { author: 'ada' }],
  ['parsed={"page":2}', { parsed: { page: 2 } }],
  ['text={"a":1}&tag=[]', { text: '{"a":1}', tag: ['[]'] }],
])('%s arrives', async (text, expected) => {
  expect((await bed.send(`GET /books?${text}`)).body).toEqual(expected);
});

test.each([
  ['filter[year]=soon', '/query/filter/year'],
  ['filter[colour]=red', '/query/filter'],
  ['filter[status][x]=lent', '/query/filter/status'],
  ['filter=lent', '/query/filter'],
  ['filter={', '/query/filter'],
  ['filter={}&filter[year]=1', '/query/filter/year'],
  ['filter[year]=1&filter={}', '/query/filter'],
  ['filter[status]=%00', '/query/filter/status'],
  ['copies[__proto__]=1', '/query'],
  ['copies={"__proto__":1}', '/query/copies'],
  ['sort[0][by]=title', '/query/sort'],
])('%s is refused at %s', async (text, pointer) => {
  expect(await bed.send(`GET /books?${text}`)).toMatchObject({ status: 422, body: { errors: [{ pointer }] } });
});

test('what our clients send arrives as it was', async () => {
  const sent = {
    filter: { status: 'a&b=c', year: 1999 },
    where: { price: { below: 9 }, tag: [] },
    sort: [{ by: 'title' }, { by: 'year' }],
    author: { id: 4 },
    tag: ['a', 'b'],
  };
  expect((await bed.send(`GET ${withQuery('/books', Object.entries(sent))}`)).body).toEqual(sent);
});

test('OpenAPI says how each parameter is sent', async () => {
  const { parameters } = (await bed.send('GET /openapi.json')).body.paths['/books'].get;
  const styles = parameters.map(({ name, style = 'form', content }: Record<string, unknown>) => [
    name,
    content ? 'json' : style,
  ]);
  expect(Object.fromEntries(styles)).toMatchObject({
    filter: 'deepObject',
    copies: 'deepObject',
    where: 'json',
    sort: 'json',
    author: 'json',
    tag: 'form',
    text: 'form',
  });
});
