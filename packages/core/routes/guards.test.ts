import { afterEach, describe, expect, test } from '@jest/globals';
import * as t from 'tradewind';
import { z } from 'tradewind';
import { keyed, RoutesBed } from './conformance/bed.ts';

const written = z.object({ noteId: t.id, author: t.id, text: t.personal(z.string(), { subject: 'author' }) });
const named = z.object({ noteId: t.id });
const pad = t.contract('pad', {
  commands: { Write: written, Star: named },
  events: { Written: written, Starred: named },
});
const other = t.contract('other', { commands: { Star: named } });
const note = t.aggregate(pad, 'note', {
  id: 'noteId',
  initial: { author: '', text: '', stars: 0 },
  unique: { text: ({ text }) => text },
  decide: { Write: pad.Written, Star: pad.Starred },
  evolve: {
    Written: (state, { author, text }) => ({ ...state, author, text }),
    Starred: (state) => ({ ...state, stars: state.stars + 1 }),
  },
});
const row = written.pick({ noteId: true, author: true });
const notes = t.view('notes', { from: [pad], row, key: 'noteId', by: ['author'], on: { Written: (_, data) => data } });
const ids = t.view('ids', { from: [pad], row: named, key: 'noteId', on: { Written: (_, data) => data } });

const shown = { 200: z.object({ text: z.string(), stars: z.int() }) };
const own = { owner: 'author', uses: [note], answers: shown } as const;
const parts = [
  t.route('PUT', '/notes/{noteId}', {
    ...own,
    body: z.object({ author: z.string(), text: z.string() }),
    write: ({ params, body }) => pad.Write({ ...params, ...body }),
    answer: ({ state }) => ({ status: 200, body: state }),
  }),
  t.route('POST', '/notes/{noteId}/stars', {
    ...own,
    write: ({ params }) => pad.Star(params),
    answer: ({ state }) => ({ status: 200, body: state }),
  }),
  t.route('GET', '/notes/{noteId}', {
    owner: 'author',
    uses: [note, notes, ids],
    shared: [ids],
    query: z.object({ text: z.string().default('hello') }),
    answers: { 200: z.record(z.string(), z.boolean()) },
    read: async ({ params: { noteId }, query }, { use }) => ({
      status: 200,
      body: {
        loaded: (await use(note).load(noteId)) !== undefined,
        found: (await use(note).find('text', query.text)) !== undefined,
        row: (await use(notes).get(noteId)) !== undefined,
        listed: (await use(notes).list({ where: { author: 'ada' } })).items.length > 0,
        shared: (await use(ids).get(noteId)) !== undefined,
      },
    }),
  }),
];
const everywhere = (isSeen: boolean) => ({ loaded: isSeen, found: isSeen, row: isSeen, listed: isSeen });

let bed: RoutesBed;
afterEach(() => bed?.stop());
const start = async (more: t.Part[] = [], options: { tenants?: true } = {}) =>
  (bed = await new RoutesBed().open(
    t.system('pad', { services: [t.service(pad, [...parts, ...more], options)], platformRole: 'platform', ...options }),
  ));
const write = async (as: string, author = 'ada') => {
  const { status } = await bed.send('PUT /notes/n', { as, body: { author, text: 'hello' } });
  await bed.clock.sleep(1_000);
  return status;
};

test('with an owner, a customer reaches only their own data, and that of shared parts', async () => {
  await start();
  expect((await bed.send('POST /notes/n/stars', { as: 'customer:bob' })).status).toBe(403);
  expect([await write('customer:bob'), await write('customer:ada'), await write('customer:bob', 'bob')]).toEqual([
    403, 200, 404,
  ]);
  expect((await bed.send('POST /notes/n/stars', { as: 'customer:bob' })).status).toBe(404);
  expect((await bed.send('GET /notes/n', { as: 'customer:bob' })).body).toEqual({ ...everywhere(false), shared: true });
  for (const as of ['customer:ada', 'operator:olga'])
    expect((await bed.send('GET /notes/n', { as })).body).toEqual({ ...everywhere(true), shared: true });
});

test('each lookup and each write keeps to the tenant of its request', async () => {
  await start([], { tenants: true });
  const [north, south] = ['customer:ada;tenant=north', 'customer:ada;tenant=south'];
  await write(north);
  expect((await bed.send('GET /notes/n', { as: south })).body).toEqual({ ...everywhere(false), shared: false });
  expect((await bed.send('GET /notes/n', { as: north })).body).toEqual({ ...everywhere(true), shared: true });
  expect(await write(south)).toBe(200);
});

test('a stored answer has no personal value of the state in clear, and its repeat shows the state of that time', async () => {
  await start();
  await write('customer:ada');
  const star = (key: string) => bed.send('POST /notes/n/stars', { headers: keyed(key) });
  await star('first');
  await star('second');
  expect((await star('first')).body).toEqual({ text: 'hello', stars: 1 });
  expect(JSON.stringify([...bed.memory.of('pad').store.responses.values()])).not.toContain('hello');
});

test("data that does not fit its command is the caller's mistake", async () => {
  await start();
  const { status, body } = await bed.send('PUT /notes/n', { body: { author: 'a b', text: '' } });
  expect({ status, body }).toMatchObject({ status: 422, body: { errors: [{ pointer: '/body/author' }] } });
});

describe('a mistake in the functions of a route', () => {
  const star = pad.Star({ noteId: 'n' });
  test.each([
    [{ write: () => [star, star] }, 'several commands are a saga'],
    [{ write: () => other.Star({ noteId: 'n' }) }, 'other.Star, which no aggregate in its "uses" decides'],
    [{ write: () => pad.Starred({ noteId: 'n' }) }, 'something that is no command'],
    [
      { write: (_: unknown, { use }: { use(part: unknown): unknown }) => use(notes) },
      'needs the view notes in its "uses"',
    ],
    [{ answer: () => ({ status: 201 }) }, 'the status 201, and its "answers" have 200'],
    [{ answer: () => ({ status: 200, body: {} }) }, 'a body that does not fit: text'],
    [{ answer: () => ({ status: 200, headers: { 'x-note': 'a\nb' } }) }, 'the header "x-note"'],
  ])('writes nothing, and is logged: %#', async (functions, says) => {
    const right = { write: () => star, answer: () => ({ status: 200, body: { text: '', stars: 0 } }) };
    await start([t.route('POST', '/wrong', { uses: [note], answers: shown, ...right, ...functions } as never)]);
    expect([(await bed.send('POST /wrong')).status, bed.happened('pad')]).toEqual([500, []]);
    expect(bed.logged.map((line) => JSON.parse(line).err?.message).join()).toContain(says);
    if ('answer' in functions) expect(bed.logged.join()).toMatch(/POST \/wrong is declared here.*guards\.test\.ts/);
  });
});

test("a user's text stays text in Location and in a body, and a named header arrives", async () => {
  const echo = t.route('GET', '/echo', {
    headers: ['X-Word'],
    answers: { 303: z.string() },
    read: ({ headers }) => ({ status: 303, headers: { location: '/zoë\r\nx' }, body: headers['x-word'] ?? '' }),
  });
  await start([echo]);
  expect(await bed.send('GET /echo', { headers: { 'x-word': '<b>' } })).toMatchObject({
    headers: { location: '/zo%C3%AB%0D%0Ax', 'content-type': 'application/json' },
    body: '<b>',
  });
});

test('a header may have an underscore, unless that disguises one of the gateway', async () => {
  const naming = (name: string) =>
    t.route('GET', '/echo', {
      headers: [name],
      answers: { 200: z.string() },
      read: ({ headers }) => ({ status: 200, body: headers[name] ?? '' }),
    });
  await start([naming('api_key')]);
  expect((await bed.send('GET /echo', { headers: { api_key: 'secret' } })).body).toBe('secret');
  await bed.stop();
  await expect(start([naming('x_caller_id')])).rejects.toThrow('which the gateway does not take from a client');
});

test('a read that returns nothing waits for the view, and leaves the answer as it is', async () => {
  const put = t.route('PUT', '/waited/{noteId}', {
    uses: [note, ids],
    answers: { 204: null },
    write: ({ params }) => pad.Write({ ...params, author: 'ada', text: 'hello' }),
    answer: ({ version }) => ({ status: 204, version }),
    read: async () => undefined,
  });
  const system = t.system('pad', { services: [t.service(pad, [note, ids, put, t.get('/waited', ids)])] });
  bed = await new RoutesBed().open(system, ({ log }) => ({
    log: log && {
      ...log,
      subscribe: (options, handle) => log.subscribe(options, (batch) => bed.clock.sleep(500).then(() => handle(batch))),
    },
  }));
  expect(await bed.send('PUT /waited/n')).toMatchObject({
    status: 204,
    headers: { etag: expect.stringMatching(/^"1\./) },
  });
  expect([(await bed.send('GET /waited')).body.items, bed.warnings]).toEqual([[{ noteId: 'n' }], []]);
});

test("a route's own parameter `after` is told from the tokens that the typed client adds", async () => {
  const query = z.object({ after: z.string().default('none') });
  const read = ({ query: { after } }: { query: { after: string } }) => ({ status: 200 as const, body: after });
  await start([t.route('GET', '/page', { uses: [ids], query, answers: { 200: z.string() }, read })]);
  const get = async (after: string) => (await bed.send(`GET /page?after=${after}`)).body;
  expect([await get('a,b'), await get('pad.1.bm90ZS1u,a'), await get('pad.1.bm90ZS1u')]).toEqual(['a,b', 'a', 'none']);
});

test('an answer may be JSON or a text of its declared type, and a refusal may ask to come back', async () => {
  const report = t.route('GET', '/report', {
    query: z.object({ as: z.enum(['json', 'csv', 'later']) }),
    answers: { 200: { body: z.object({ sum: z.int() }), text: 'text/csv' } },
    refusals: { 'report-pending': 503 },
    read({ query }) {
      if (query.as === 'later') throw new t.Refusal('report-pending', 'The report is being made.');
      return { status: 200, body: query.as === 'csv' ? 'sum\n3\n' : { sum: 3 } };
    },
  });
  await start([report]);
  expect((await bed.send('GET /report?as=json')).body).toEqual({ sum: 3 });
  expect((await bed.send('GET /report?as=csv')).headers).toMatchObject({ 'content-type': 'text/csv; charset=utf-8' });
  expect(await bed.send('GET /report?as=later')).toMatchObject({
    status: 503,
    headers: { 'retry-after': '1' },
    body: { code: 'report-pending' },
  });
});

test.each([
  ['GET', { onwer: 'author' }, 'did you mean owner?'],
  ['GET', { allow: () => true }, 'can have no allow'],
  ['GET', { owner: 'author', uses: [note, ids] }, 'which the view ids lacks: list that in "shared"'],
  ['GET', { owner: 'author' }, 'uses nothing that has an owner'],
  ['GET', { shared: [ids] }, 'needs an "owner"'],
  ['GET', { write: () => undefined, answer: () => undefined }, 'must not write'],
  ['GET', { params: z.object({ id: z.int() }) }, 'has id in its "params", which its path lacks'],
  ['GET', { answers: { 503: null } }, 'cannot answer with 503'],
  ['GET', { refusals: { gone: 200 } }, 'from 400 to 499 for its refusal gone'],
  ['GET', { refusals: { later: { status: 503, kept: true } } }, 'or 503 if it is not kept'],
  ['POST', { write: () => undefined }, 'needs "write" and "answer" together'],
  ['POST', { key: 'required' }, 'has no "write"'],
  ['put', {}, 'must be one of GET'],
])('%s with %j is refused', (method, options, says) => {
  const definition = { answers: { 204: null }, read: () => ({ status: 204 }), ...options };
  expect(() => t.route(method as 'GET', '/things', definition as never)).toThrow(says);
});

test.each([
  [() => ({}), 'must be JSON with placeholders'],
  [{ message: '{message}' }, 'the placeholder {message}, and there are status'],
])('a shape of errors such as %j is refused', (errors, says) => {
  expect(() => t.system('pad', { services: ['./pad.ts'], errors: errors as never })).toThrow(says);
});
