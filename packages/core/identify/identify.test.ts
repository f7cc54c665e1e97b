import { afterEach, describe, expect, test } from '@jest/globals';
import { storeErrors } from '@tradewind/event-store/port.ts';
import express from 'express';
import * as t from 'tradewind';
import { router, z } from 'tradewind';
import { given } from 'tradewind/testing';
import { assembleSystem } from '../systems/system.ts';
import { RoutesBed } from '../routes/conformance/bed.ts';

const key = z.object({ id: t.id });
const login = key.extend({ userId: z.string(), roles: z.array(z.string()).optional() });
const people = t.contract('people', { commands: { Open: login, End: key }, events: { Opened: login, Ended: key } });
const session = t.aggregate(people, 'session', {
  id: 'id',
  initial: { userId: '', roles: undefined as string[] | undefined, isEnded: false },
  decide: { Open: people.Opened, End: people.Ended },
  evolve: {
    Opened: (_, { userId, roles }) => ({ userId, roles, isEnded: false }),
    Ended: (state) => ({ ...state, isEnded: true }),
  },
});

let questions = 0;
const whoCalls = t.identify({
  cookies: ['session'],
  headers: ['Authorization', 'X-Api-Key', 'x-tenant'],
  uses: [session],
  tenantOf: ({ headers }) => headers['x-tenant'],
  async caller({ cookies, headers }, { use }) {
    questions += 1;
    const id = [headers.authorization?.replace(/^\w+ /, ''), headers['x-api-key'], cookies.session].find(Boolean)!;
    if (id === 'bug') throw new TypeError('a bug in identify');
    if (id === 'root') return { operator: 'root' } as never;
    const { state } = (await use(session).load(id)) ?? {};
    if (state?.isEnded) throw new t.Refusal('session-ended', 'You have logged out.');
    return state && { customer: state.userId, roles: state.roles };
  },
});

const me = z.object({ id: z.string().optional(), roles: z.array(z.string()), tenant: z.string().optional() });
const showing = (method: 'GET' | 'POST', path: string, roles: string[]) =>
  t.route(method, path, { roles, answers: { 200: me }, read: ({ caller }) => ({ status: 200, body: caller }) });
const parts = [
  whoCalls,
  ...[showing('GET', '/me', ['customer', 'operator']), showing('POST', '/me', ['customer'])],
  ...[showing('POST', '/open', []), showing('GET', '/staff', ['staff'])],
  t.post('/sessions', people.Open),
  t.post('/sessions/{id}/end', people.End),
  t.get('/sessions/{id}', session, { owner: 'userId', shows: 'all' }),
  t.route('POST', '/logout', {
    roles: [],
    shared: true,
    uses: [session],
    headers: ['cookie'],
    answers: { 204: null },
    write: ({ cookies }) => (cookies['session'] ? people.End({ id: cookies['session'] }) : undefined),
    answer: () => ({ status: 204, headers: { 'set-cookie': ['session=; Max-Age=0', 'seen=1'] } }),
  }),
];

let bed: RoutesBed;
afterEach(() => bed?.stop());

async function open(more: t.Part[] = [], options: { tenants?: true } = {}) {
  bed = new RoutesBed();
  bed.settings = { origins: ['https://app.test', '*'], rate: { perSecond: 1, burst: 20 }, proxies: ['10.0.0.1'] };
  const services = [t.service(people, [...parts, ...more], options)];
  await bed.open(t.system('club', { services, roles: ['staff'], platformRole: 'platform', ...options }));
  await logIn({ id: 's1', userId: 'ada' }, options.tenants ? '?tenant=north' : '');
  questions = 0;
}
const logIn = (body: object, query = '') =>
  bed.send(`POST /sessions${query}`, {
    body,
    headers: { 'idempotency-key': JSON.stringify(body).replaceAll('"', '') },
  });
const end = () => bed.send('POST /sessions/s1/end', { body: {}, headers: { 'idempotency-key': 'end' } });
const ask = (line: string, headers: Record<string, string> = {}) => bed.send(line, { as: '', headers });
const raw = (line: string, headers: Record<string, string>) => {
  const [method = '', path = ''] = line.split(' ');
  return bed.door({ method, path, headers, body: Buffer.alloc(0), remote: '192.0.2.7' });
};
const cookie = 'theme=dark; session=s1';

describe('identify', () => {
  test.each([{ cookie }, { 'x-api-key': 's1' }, { authorization: 'Token s1' }, { authorization: 'Bearer s1' }])(
    'names the caller by %j',
    async (headers) => {
      await open();
      expect((await ask('GET /me', headers as never)).body).toEqual({ id: 'ada', roles: ['customer'] });
    },
  );

  test('is not asked beside a token of the platform, nor without credentials', async () => {
    await open();
    expect((await bed.send('GET /me', { headers: { cookie } })).body).toMatchObject({ id: 'olga' });
    expect([(await ask('GET /me', { cookie: 'theme=dark' })).status, questions]).toEqual([401, 0]);
    expect(bed.warnings).toEqual([]);
  });

  test('refuses what names nobody, but lets an outdated cookie reach an open route', async () => {
    await open();
    await end();
    expect((await ask('GET /me', { cookie })).body).toMatchObject({ status: 401, detail: 'You have logged out.' });
    expect((await ask('POST /open', { 'x-api-key': 'guess' })).status).toBe(401);
    expect((await ask('POST /open', { cookie })).body).toEqual({ roles: ['anonymous'] });
  });

  test("gives the system's own roles, and makes no operator or listener", async () => {
    await open();
    const roles = { staff: ['staff'], boss: ['customer', 'operator'], reader: ['tradewind-listener'] };
    for (const [id, each] of Object.entries(roles)) await logIn({ id, userId: 'bob', roles: each });
    const statusOf = async (id: string) => (await ask('GET /staff', { 'x-api-key': id })).status;
    expect(await Promise.all(['staff', 's1', 'boss', 'reader', 'root', 'bug'].map(statusOf))).toEqual([
      200, 403, 500, 401, 500, 500,
    ]);
  });

  test('is asked once for many requests, and a revoked session ends within two seconds', async () => {
    await open();
    await Promise.all([1, 2, 3].map(() => ask('GET /me', { cookie })));
    await end();
    expect([(await ask('GET /me', { cookie })).status, questions]).toEqual([200, 1]);
    await bed.clock.sleep(2_000);
    expect((await ask('GET /me', { cookie })).status).toBe(401);
  });

  test('knows a new session at once, and a logout', async () => {
    await open();
    expect((await ask('GET /me', { cookie: 'session=s2' })).status).toBe(401);
    await logIn({ id: 's2', userId: 'bob' });
    expect((await ask('GET /me', { cookie: 'session=s2' })).status).toBe(200);
    expect((await raw('POST /logout', { cookie: 'session=s2' })).cookies).toEqual(['session=; Max-Age=0', 'seen=1']);
    expect((await ask('GET /me', { cookie: 'session=s2' })).status).toBe(401);
  });

  test('is not asked without end for a client that guesses', async () => {
    await open();
    const statuses = new Set<number>();
    for (let guess = 0; guess < 50; guess++) statuses.add((await ask('GET /me', { 'x-api-key': `${guess}` })).status);
    expect([[...statuses], questions]).toEqual([[401, 429], 21]);
  });

  test('ends an event stream with its session', async () => {
    await open();
    const { rest } = await raw('GET /sessions/s1', { cookie, accept: 'text/event-stream' });
    rest!.resume();
    await bed.clock.sleep(70_000);
    expect(rest!.readableEnded).toBe(false);
    await end();
    await bed.clock.sleep(30_000);
    expect(rest!.readableEnded).toBe(true);
  });

  test('looks a session up in its tenant alone', async () => {
    await open([], { tenants: true });
    expect((await ask('GET /me', { cookie, 'x-tenant': 'north' })).body).toMatchObject({ id: 'ada', tenant: 'north' });
    expect((await ask('GET /me', { cookie, 'x-tenant': 'south' })).status).toBe(401);
    expect((await ask('GET /me', { cookie })).status).toBe(401);
  });

  test('is in OpenAPI, and has no public route', async () => {
    await open();
    const { paths, components } = (await ask('GET /openapi.json')).body;
    expect(components.securitySchemes['cookie.session']).toEqual({ type: 'apiKey', in: 'cookie', name: 'session' });
    expect(paths['/me'].get.security).toContainEqual({ 'cookie.session': [] });
    expect((await bed.send('POST /.well-known/tradewind/caller', { body: {} })).status).toBe(404);
  });

  test('is tested alone by given', async () => {
    const scenario = given(whoCalls, people.Opened({ id: 's1', userId: 'ada' }));
    expect(await scenario.caller({ cookies: { session: 's1' } })).toEqual({ customer: 'ada' });
    expect(await scenario.caller({ cookies: { session: 's2' } })).toBeUndefined();
  });

  test("is refused in a system that shares another's gateway, unless a stand-in brings it", () => {
    const services = [t.service(people, parts)];
    const annex = t.system('annex', { services, partOf: 'club' });
    expect(() => assembleSystem(annex, services)).toThrow('annex uses the gateway of club, which would never ask');
    expect(assembleSystem({ ...annex, stoodInFor: ['people'] }, services).services).toEqual(services);
  });

  test('is refused twice in a system, and for a header that a client could not send', async () => {
    const caller = () => undefined;
    await expect(open([t.identify({ cookies: ['other'], caller })])).rejects.toThrow(/one identify|twice/);
    expect(() => t.identify({ headers: ['x-caller'], caller })).toThrow('does not take from a client');
    expect(() => t.identify({ caller })).toThrow('needs a list');
  });
});

test.each([
  [20, 'GET /me', {}, { status: 200, seconds: 20 }],
  [0.1, 'GET /me', {}, { status: 200, seconds: 0 }],
  [60, 'GET /me', {}, { status: 503, seconds: 35 }],
  [20, 'GET /me', { prefer: 'wait=0' }, { status: 503, seconds: 0 }],
  [20, 'POST /me', {}, { status: 503, seconds: 0 }],
])('if the database of the sessions is away for %d s, %s with %j gets %j', async (seconds, line, headers, expected) => {
  let backAt = 0;
  const unlessAway = <Result>(call: () => Promise<Result>) =>
    bed.clock.now() < backAt ? Promise.reject(storeErrors.error('store-unavailable')) : call();
  bed = new RoutesBed();
  bed.settings = { databaseWaitMs: 35_000 };
  await bed.open(t.system('club', { services: [t.service(people, parts)], roles: ['staff'] }), ({ store }) => ({
    store: store && {
      ...store,
      load: (...all) => unlessAway(() => store.load(...all)),
      ping: () => unlessAway(() => store.ping()),
    },
  }));
  await logIn({ id: 's1', userId: 'ada' });
  const begun = bed.clock.now();
  backAt = begun + 1_000 * seconds;
  const { status } = await ask(line, { cookie, ...headers });
  expect({ status, seconds: Math.floor((bed.clock.now() - begun) / 1_000) }).toEqual(expected);
});

describe('a write with a cookie', () => {
  test.each([
    [200, {}],
    [200, { 'sec-fetch-site': 'same-origin', origin: 'https://club.test' }],
    [200, { origin: 'http://club.test:3000', host: 'club.test:3000' }],
    [200, { 'sec-fetch-site': 'cross-site', origin: 'https://app.test' }],
    [403, { 'sec-fetch-site': 'cross-site', origin: 'https://evil.test' }],
    [403, { 'sec-fetch-site': 'same-site', origin: 'https://blog.club.test' }],
    [403, { origin: 'http://evil.test', host: 'club.test' }],
    [403, { origin: 'null', host: 'club.test' }],
  ])('gets %i with %j', async (status, headers) => {
    await open();
    expect((await ask('POST /me', { cookie, ...headers })).status).toBe(status);
  });

  test.each([
    [200, '10.0.0.1'],
    [403, '192.0.2.7'],
  ])('gets %i if %s names the host of its page', async (status, remote) => {
    await open();
    const headers = { cookie, origin: 'http://club.test', host: 'gateway:8080', 'x-forwarded-host': 'club.test' };
    const answer = await bed.door({ method: 'POST', path: '/me', headers, body: Buffer.alloc(0), remote });
    expect(answer.status).toBe(status);
  });

  test('from another site reaches an open route without it, and a read or an API key still counts', async () => {
    await open();
    const forged = { cookie, 'sec-fetch-site': 'cross-site' };
    expect((await ask('POST /open', forged)).body).toEqual({ roles: ['anonymous'] });
    await ask('POST /logout', forged);
    expect((await ask('GET /me', forged)).status).toBe(200);
    expect((await ask('POST /me', { ...forged, 'x-api-key': 's1' })).status).toBe(200);
  });
});

test('a router reads cookies if it names the header, and sets several', async () => {
  const echo = () =>
    express.Router().get('/', (request, response) => {
      response.cookie('a', '1').cookie('b', '2').json({ cookie: request.headers.cookie });
    });
  const forAll = { roles: [], shared: true };
  await open([router('/named', echo, { ...forAll, headers: ['cookie'] }), router('/plain', echo, forAll)]);
  const { body, cookies } = await raw('GET /named', { cookie });
  expect([JSON.parse(body.toString()), cookies]).toEqual([{ cookie }, ['a=1; Path=/', 'b=2; Path=/']]);
  expect((await ask('GET /plain', { cookie })).body).toEqual({});
});

test('OpenAPI lets a router answer with any status and any media type', async () => {
  await open([router('/auth', () => express.Router())]);
  const { responses } = (await ask('GET /openapi.json')).body.paths['/auth'].post;
  expect(responses).toMatchObject({ default: {}, 429: { content: { 'application/problem+json': {}, '*/*': {} } } });
});

test("a route that names x-forwarded-for gets the client's address, and not what the client claims", async () => {
  const from = t.route('GET', '/from', {
    roles: [],
    headers: ['X-Forwarded-For'],
    answers: { 200: z.string().optional() },
    read: ({ headers }) => ({ status: 200, body: headers['x-forwarded-for'] }),
  });
  await open([from]);
  expect((await raw('GET /from', { 'x-forwarded-for': '10.0.0.1' })).body.toString()).toBe('"192.0.2.7"');
});

test('a secret is the same in write and answer, new for each request, and never kept for a key', async () => {
  const issuing = (path: string, key: 'none' | 'optional') =>
    t.route('POST', path, {
      key,
      uses: [session],
      answers: { 201: z.string() },
      write: ({ secret }) => people.Open({ id: `k${secret()}`, userId: 'bob' }),
      answer: (_, { secret }) => ({ status: 201, body: `k${secret()}` }),
    });
  await open([issuing('/keys', 'none'), issuing('/kept-keys', 'optional')]);
  const [first, second] = [(await bed.send('POST /keys')).body, (await bed.send('POST /keys')).body];
  expect([first.length, first === second]).toEqual([44, false]);
  expect((await ask('GET /me', { 'x-api-key': first })).body).toMatchObject({ id: 'bob' });
  expect((await bed.send('POST /kept-keys')).status).toBe(500);
  expect(bed.logged.join()).toContain("needs key: 'none'");
});
