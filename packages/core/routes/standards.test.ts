import { afterEach, describe, expect, test } from '@jest/globals';
import * as t from 'tradewind';
import { z } from 'tradewind';
import { given } from 'tradewind/testing';
import { keyed, RoutesBed } from './conformance/bed.ts';

const [key, text] = [z.object({ id: t.id }), z.object({ text: z.string() })];
const page = key.extend(text.shape);
const pages = t.contract('pages', { commands: { Save: page, Remove: key }, events: { Saved: page, Removed: key } });
const rules = {
  id: 'id' as const,
  initial: { text: '', saves: 0n, isRemoved: false },
  decide: { Save: pages.Saved, Remove: pages.Removed },
};
const one = t.aggregate(pages, 'page', {
  ...rules,
  gone: ({ isRemoved }) => isRemoved,
  evolve: {
    Saved: ({ saves }, data) => ({ text: data.text, saves: saves + 1n, isRemoved: false }),
    Removed: (state) => ({ ...state, isRemoved: true }),
  },
});
const all = t.view('all', { from: [pages], row: page, key: 'id', on: { Saved: (_, data) => data } });

const saving = (target: typeof one) =>
  t.route('PUT', '/pages/{id}', {
    uses: [target],
    body: text,
    answers: { 200: z.object({ saves: z.bigint(), at: z.date() }) },
    write: ({ params, body }) => pages.Save({ ...params, ...body }),
    answer: ({ state, version }) => ({ status: 200, body: { saves: state.saves, at: new Date(0) }, version }),
  });
const removing = (target: typeof one) =>
  t.route('DELETE', '/pages/{id}', {
    uses: [target],
    answers: { 204: null },
    write: ({ params }) => pages.Remove(params),
    answer: () => ({ status: 204 }),
  });
const listing = t.route('GET', '/pages', {
  uses: [all],
  answers: { 200: z.array(page) },
  read: async (_, { use }) => ({ status: 200, body: (await use(all).list()).items }),
});
const noting = t.route('POST', '/pages/{id}/notes', {
  uses: [one],
  body: text,
  answers: { 200: z.object({ saves: z.int(), events: z.array(z.string()) }), 202: null },
  write: ({ params, body }) => pages.Save({ ...params, ...body }),
  answer: () => ({ status: 202 }),
  read({ body }, { written, logger }) {
    if (body.text === 'bug') throw new TypeError('a bug in read');
    logger.warn('a note was made');
    return {
      status: 200,
      body: { saves: Number(written.state.saves), events: written.events.map(({ type }) => type) },
    };
  },
});
const echo = (path: string) =>
  t.route('GET', path, {
    query: z.object({ tag: z.array(z.string()).default([]), etag: z.string().optional() }),
    answers: { 200: z.unknown() },
    read: ({ params, query: { tag, etag } }) => ({
      status: 200,
      headers: { 'last-modified': 'Tue, 01 Jan 2030 00:00:00 GMT', ...(etag && { etag }) },
      body: { path, params, tag },
    }),
  });
const PATHS = ['/', '/echo', '/echo/', '/echo/{echo-id}', '/echo/{id}:cancel', '/echo/v{id}.json'];
const parts = [
  ...[saving(one), removing(one), listing, noting, ...PATHS.map(echo)],
  t.get('/pages/{id}', one),
  t.route('POST', '/pages/{id}/prints', {
    uses: [one],
    answers: { 200: { body: z.instanceof(Uint8Array), headers: { 'Content-Type': 'application/pdf' } } },
    write: ({ params }) => pages.Save({ ...params, text: 'printed' }),
    answer: () => ({ status: 200, headers: { 'content-type': 'application/pdf' }, body: Uint8Array.of(37, 80, 255) }),
  }),
];

let bed: RoutesBed | undefined;
afterEach(() => bed?.stop());
const open = async (own: t.Part[] = parts) =>
  (bed = await new RoutesBed().open(t.system('wiki', { services: [t.service(pages, own)] })));
const save = (at: RoutesBed, headers: Record<string, string> = {}) =>
  at.send('PUT /pages/a', { body: { text: 'x' }, headers });

describe('an answer', () => {
  test('has a bigint and a date as texts, also in a repeat and in OpenAPI', async () => {
    const at = await open();
    const body = { saves: '1', at: '1970-01-01T00:00:00.000Z' };
    expect([await save(at, keyed('k')), await save(at, keyed('k'))]).toMatchObject([{ body }, { body }]);
    const { paths } = (await at.send('GET /openapi.json')).body;
    expect(paths['/pages/{id}'].put.responses[200].content['application/json'].schema.properties).toMatchObject({
      saves: { type: 'string' },
      at: { type: 'string', format: 'date-time' },
    });
    expect(Object.keys(paths['/pages/{id}/prints'].post.responses[200].content)).toEqual(['application/pdf']);
  });

  test('keeps its bytes in a repeat', async () => {
    const { door } = await open();
    const headers = { authorization: 'Bearer operator:olga', ...keyed('k') };
    const print = () => door({ method: 'POST', path: '/pages/a/prints', headers, body: Buffer.alloc(0) });
    const [first, second] = [await print(), await print()];
    expect([first.body, second.body]).toEqual([Buffer.of(37, 80, 255), Buffer.of(37, 80, 255)]);
    expect(Object.keys(second.headers)).not.toContain('tradewind-base64');
  });

  test.each(['"abc"', 'W/"abc"'])('keeps the tag %s, which gets 304', async (etag) => {
    const at = await open();
    const ask = (headers = {}) => at.send(`GET /echo?etag=${encodeURIComponent(etag)}`, { headers });
    expect([await ask(), await ask({ 'if-none-match': etag })]).toMatchObject([
      { status: 200, headers: { etag } },
      { status: 304, headers: { etag } },
    ]);
    expect((await at.send('GET /echo?etag=abc')).status).toBe(500);
  });
});

describe('a request', () => {
  test.each([
    ['/', '/', {}],
    ['/echo/', '/echo/', {}],
    ['/echo/a', '/echo/{echo-id}', { 'echo-id': 'a' }],
    ['/echo/a:cancel', '/echo/{id}:cancel', { id: 'a' }],
    ['/echo/a%3Acancel', '/echo/{echo-id}', { 'echo-id': 'a:cancel' }],
    ['/echo/v1.2.json', '/echo/v{id}.json', { id: '1.2' }],
    ['/echo/v.json', '/echo/{echo-id}', { 'echo-id': 'v.json' }],
  ])('for %s reaches %s', async (target, path, params) => {
    expect((await (await open()).send(`GET ${target}`)).body).toEqual({ path, params, tag: [] });
  });

  test.each([
    ['tag[]=a&tag[]=b', { body: { tag: ['a', 'b'] } }],
    ['tag%5B0%5D=a&tag%5B1%5D=b', { body: { tag: ['a', 'b'] } }],
    ['tag[]=a', { body: { tag: ['a'] } }],
    ['tag[name]=a', { status: 422 }],
    ['etag[]=a', { status: 422 }],
  ])('with %s loses no filter', async (query, expected) => {
    expect(await (await open()).send(`GET /echo?${query}`)).toMatchObject(expected);
  });

  test('finds nothing where the aggregate is gone, and can create it anew', async () => {
    const at = await open();
    const { headers } = await save(at);
    await at.send('DELETE /pages/a');
    const answers = [
      await at.send('GET /pages/a'),
      await save(at, { 'if-match': '*' }),
      await save(at, { 'if-match': headers['etag']! }),
      await save(at, { 'if-none-match': '*' }),
      await save(at, { 'if-none-match': '*' }),
    ];
    expect(answers.map(({ status }) => status)).toEqual([404, 412, 412, 200, 412]);
  });

  test('with If-Unmodified-Since is never carried out against that date', async () => {
    const at = await open();
    const since = (year: number) => ({ 'if-unmodified-since': new Date(`${year}-01-02`).toUTCString() });
    const read = (year: number) => at.send('GET /echo', { headers: since(year) });
    const answers = [await read(2029), await read(2030), await save(at, since(2000))];
    expect(answers.map(({ status }) => status)).toEqual([412, 200, 412]);
    expect(at.stored('pages')).toEqual([]);
  });
});

describe('a condition', () => {
  const review = t.saga(pages, 'review', { input: key, id: 'id' }).wait('1h');
  const entry = (path: string, headers: string[]) =>
    t.route('PUT', path, {
      uses: [one],
      conditional: false,
      headers,
      answers: { 204: null },
      write: () => pages.Save({ id: 'a', text: 'entry' }),
      answer: () => ({ status: 204 }),
    });
  const reviewing = t.route('PUT', '/reviews/{id}', {
    uses: [review],
    answers: { 202: null },
    write: ({ params }) => ({ start: review, input: params }),
    answer: () => ({ status: 202 }),
  });
  const own = [one, review, reviewing, entry('/entry', []), entry('/checked', ['If-Match', 'If-None-Match'])];
  const CONDITIONS: Record<string, string>[] = [
    { 'if-match': '*' },
    { 'if-none-match': '*' },
    { 'if-none-match': '"1"' },
  ];

  test.each(CONDITIONS)('%j is refused by a write that has no version to compare', async (condition) => {
    const at = await open([...own, t.post('/removals', pages.Remove)]);
    const headers = { ...condition, ...keyed('k') };
    expect((await at.send('PUT /entry', { headers })).status).toBe(412);
    expect((await at.send('POST /removals', { headers, body: { id: 'a' } })).status).toBe(412);
    expect(at.stored('pages')).toEqual([]);
  });

  test.each(CONDITIONS)('%j is left to a route that names its header', async (headers) => {
    expect((await (await open(own)).send('PUT /checked', { headers })).status).toBe(204);
  });

  test('If-None-Match: * lets a PUT start a saga once', async () => {
    const at = await open(own);
    const start = () => at.send('PUT /reviews/a', { headers: { 'if-none-match': '*' } });
    expect([await start(), await start()]).toMatchObject([{ status: 202 }, { body: { code: 'saga-exists' } }]);
  });
});

test('a null in a merge patch arrives if its field is nullable, and is refused if not', async () => {
  const body = z.object({ note: z.string().nullable(), title: z.string() }).partial();
  const at = await open([
    ...parts,
    t.route('PATCH', '/patch', {
      body,
      answers: { 200: body },
      read: (request) => ({ status: 200, body: request.body }),
    }),
  ]);
  const patch = (sent: object) =>
    at.send('PATCH /patch', { body: sent, headers: { 'content-type': 'application/merge-patch+json' } });
  expect([(await patch({ note: null })).body, (await patch({ title: null })).status]).toEqual([{ note: null }, 422]);
});

test('OpenAPI allows just those values of after that a read takes', async () => {
  const at = await open();
  const token = (await save(at)).headers['tradewind-after']!;
  const { parameters } = (await at.send('GET /openapi.json')).body.paths['/pages'].get;
  const pattern = new RegExp(parameters.find(({ name }: { name: string }) => name === 'after').schema.pattern);
  for (const after of ['', 'x', token, `${token},`, Array(20).fill(token).join(), Array(21).fill(token).join()])
    expect([after, (await at.send(`GET /pages?after=${after}`)).status]).toEqual([
      after,
      pattern.test(after) ? 200 : 422,
    ]);
});

test('read gets the state and the events of its write, also in a repeat, and a logger', async () => {
  const at = await open();
  const note = () => at.send('POST /pages/a/notes', { body: { text: 'x' }, headers: keyed('k') });
  await save(at);
  const first = await note();
  await save(at);
  const body = { saves: 2, events: ['Saved'] };
  expect([first, await note()]).toMatchObject([{ body }, { body }]);
  expect(JSON.parse(at.logged[0]!)).toMatchObject({ msg: 'a note was made', requestId: first.headers['x-request-id'] });
});

describe('the start refuses', () => {
  const writes = { answers: { 204: null }, write: () => undefined, answer: () => ({ status: 204 as const }) };
  const fields = z.object({ id: t.id, done: z.boolean().default(false) });
  const todos = t.contract('todos', { commands: { Change: fields.partial().extend({ id: t.id }) } });
  const todo = t.aggregate(todos, 'todo', { id: 'id', initial: {}, decide: { Change: () => [] }, evolve: {} });

  test.each<[string, () => unknown]>([
    ['would reset done', () => t.route('PATCH', '/todo', { ...writes, body: fields.partial() })],
    ['default in todos.Change', () => t.route('PATCH', '/todo', { ...writes, uses: [todo], body: text })],
    ['z.date() for due', () => t.route('POST', '/todo', { ...writes, body: z.array(z.object({ due: z.date() })) })],
    ['z.bigint() for n', () => t.route('POST', '/todo', { ...writes, query: z.object({ n: z.bigint().optional() }) })],
    ['ends with _total', () => t.counter('pages_saved', pages.Saved)],
    ['one {parameter}', () => echo('/echo/{a}-{b}')],
    ['not a valid path', () => echo('/echo//')],
  ])('with "%s"', (message, declare) => expect(declare).toThrow(message));

  test('no date that is read from a text, and no default of an item', () => {
    const body = z.object({ due: z.coerce.date(), items: z.array(fields) });
    expect(() => t.route('PATCH', '/todo', { ...writes, body })).not.toThrow();
  });

  test('a PUT beside a DELETE, unless the aggregate says when it is gone', async () => {
    const silent = t.aggregate(pages, 'page', { ...rules, evolve: {} });
    await expect(open([saving(silent), removing(silent)])).rejects.toThrow('give it gone');
  });
});

describe('given a route', () => {
  const saved = pages.Saved({ id: 'a', text: 'old' });
  const request = { params: { id: 'a' }, body: { text: 'new' } };

  test('a write meets the state of the given events', async () => {
    expect(await given(saving(one), saved, saved).request(request)).toMatchObject({
      status: 200,
      body: { saves: '3' },
      events: [pages.Saved({ id: 'a', text: 'new' })],
    });
  });

  test('a view has folded them', async () => {
    expect((await given(listing, saved).request()).body).toEqual([saved.data]);
  });

  test('its roles count', async () => {
    const statusFor = async (customer: string | null) => (await given(listing).request({ customer })).status;
    expect([await statusFor('ada'), await statusFor(null)]).toEqual([403, 401]);
  });

  test('a bug is thrown, also after the write', async () => {
    await expect(given(noting).request({ ...request, body: { text: 'bug' } })).rejects.toThrow('a bug in read');
  });
});
