import { createHmac } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { afterAll, beforeAll, beforeEach, expect, jest, test } from '@jest/globals';
import { id } from '@tradewind/messages/id.ts';
import { listen, type ListeningServer } from '@tradewind/chassis/http/express/listen.ts';
import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import { withHealth } from '@tradewind/chassis/http/health.ts';
import { verifyCallers } from '@tradewind/chassis/http/caller-proof.ts';
import { defineRoute, type RouteRequest, type Route } from '@tradewind/chassis/http/route.ts';
import { createUndiciHttpClient } from '@tradewind/chassis/http/undici/client.ts';
import { openLocalIssuer, type LocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import { createJoseTokenVerifier } from '@tradewind/chassis/jose/token-verifier.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { z } from 'zod';
import { mountConsoleRedirect } from './express/console.ts';
import { mountDocs } from './express/docs.ts';
import { sampleManifest } from './conformance/sample-manifest.ts';
import { gateway, type GatewayManifest, type GatewaySettings } from './service.ts';

jest.setTimeout(120_000);

const identity = { issuer: 'tradewind-test', audience: 'tradewind', clock };
const world = (): ServiceRuntime => ({ clock, random, logger: pino({ level: 'silent' }), metrics: new Registry() });

let folder: string;
let issuer: LocalIssuer;
let customer: Record<string, string>;
const services = new Map<string, ListeningServer>();
const http = createUndiciHttpClient({
  resolve: (service) => services.get(service)?.url,
  clock,
  connectTimeoutMs: 120_000,
});
let reached: (RouteRequest & { operation: string })[] = [];
/** Requests with `prefer: hold` are answered when a test resolves this. */
let held: PromiseWithResolvers<void>;

const LINKS = {
  location: '/orders/7?minVersion=1',
  'content-location': '//elsewhere.test/7',
  link: '</orders?cursor=a,b>; rel="next"; title="</b>", <https://elsewhere.test/>; rel="help", <7>; rel="item"',
};

/** Creates a route that echoes the request it received. */
function recording(definition: Pick<Route, 'method' | 'path' | 'operationId'> & Partial<Route>): Route {
  return defineRoute({
    summary: '',
    tag: 'test',
    audience: 'public',
    roles: ['customer', 'operator'],
    problems: [],
    responses: { 200: { description: 'Done.' } },
    ...definition,
    handle: async (request) => {
      reached.push({ ...request, operation: definition.operationId });
      if (request.headers['prefer'] === 'hang') await clock.sleep(request.deadline - clock.now() + 100);
      if (request.headers['prefer'] === 'hold') await held.promise;
      if (request.headers['prefer'] === 'links') return { status: 200, headers: LINKS, body: {} };
      return { status: 200, headers: { etag: '"7"', connection: 'keep-alive' }, body: { did: definition.operationId } };
    },
  });
}

async function serve(name: string, routes: Route[]): Promise<void> {
  const handler = createServiceHandler({ name, routes, problems: {} }, world());
  services.set(
    name,
    await listen(withHealth(handler, { unreadyReasons: () => Promise.resolve([]) }), { port: 0, clock, graceMs: 50 }),
  );
}

const params = z.strictObject({ orderId: id });

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'gateway-'));
  issuer = await openLocalIssuer({ ...identity, folder });
  customer = { authorization: `Bearer ${await issuer.issue({ customer: 'c-1' })}` };
  await serve('orders', [
    recording({
      method: 'POST',
      path: '/orders',
      operationId: 'placeOrder',
      body: z.strictObject({ note: z.string() }),
    }),
    recording({ method: 'POST', path: '/orders/{orderId}/cancel', operationId: 'cancelOrder', params }),
    recording({
      method: 'POST',
      path: '/orders/{orderId}/resume',
      operationId: 'resumeOrder',
      params,
      audience: 'internal',
      roles: ['operator'],
    }),
  ]);
  await serve('order-history', [
    recording({ method: 'GET', path: '/orders', operationId: 'listOrders', query: z.looseObject({}) }),
    recording({ method: 'GET', path: '/orders/{orderId}', operationId: 'getOrder', params, roles: [] }),
    recording({ method: 'GET', path: '/orders/{orderId}/events', operationId: 'getEvents', params, roles: [] }),
  ]);
  await serve('inventory', [recording({ method: 'GET', path: '/products', operationId: 'listProducts', roles: [] })]);
});
afterAll(async () => {
  await http.close();
  await Promise.all([...services.values()].map((server) => server.stop()));
  await rm(folder, { recursive: true });
});
beforeEach(() => {
  reached = [];
  held = Promise.withResolvers();
});

/** Runs `use` with a gateway in front of the test services. */
async function standing<T>(
  use: (url: string, port: number) => Promise<T>,
  { hasConsole, ...settings }: Partial<GatewaySettings> & { hasConsole?: true } = {},
  manifest: Partial<GatewayManifest> = {},
): Promise<T> {
  const service = gateway(
    { ...sampleManifest, ...manifest },
    { http, tokens: createJoseTokenVerifier({ ...identity, keys: { jwks: issuer.jwks } }) },
    world(),
    settings,
  );
  const { prefix } = service;
  const server = await listen(withHealth(service.handler, service), {
    port: 0,
    clock,
    rewrite: prefix.strip,
    mounts(app) {
      mountDocs(app, prefix);
      if (hasConsole) mountConsoleRedirect(app, prefix);
    },
  });
  try {
    return await use(server.url, server.port);
  } finally {
    await server.stop();
  }
}

async function get(url: string, init: RequestInit = {}) {
  const answer = await fetch(url, init);
  const text = await answer.text();
  const json =
    answer.headers.get('content-type')?.includes('json') && text ? (JSON.parse(text) as Record<string, unknown>) : {};
  return { status: answer.status, code: json['code'], json, text, headers: answer.headers };
}

/** Sends raw bytes that no well-behaved client would send, and returns the response's status and body. */
function raw(port: number, head: string): Promise<string> {
  return new Promise((resolve) => {
    let got = '';
    const socket = connect(
      port,
      '127.0.0.1',
      () => void socket.write(`${head}\r\nHost: x\r\nConnection: close\r\n\r\n`),
    );
    socket.on('data', (chunk) => {
      got += chunk.toString();
    });
    socket.on('close', () => resolve(got));
  });
}

test('a request goes to the service of its route, and the answer comes back', async () => {
  await standing(async (url) => {
    const placed = await get(`${url}/orders`, {
      method: 'POST',
      headers: { ...customer, 'content-type': 'application/json' },
      body: '{"note":"é"}',
    });
    expect(placed).toMatchObject({ status: 200, json: { did: 'placeOrder' } });
    expect(reached[0]).toMatchObject({ body: { note: 'é' }, caller: { role: 'customer', customerId: 'c-1' } });
    const listed = await get(`${url}/orders?status=placed&cursor=a%2Fb`, { headers: customer });
    expect(listed.json).toEqual({ did: 'listOrders' });
    expect(reached[1]?.query).toEqual({ status: 'placed', cursor: 'a/b' });
    const head = await fetch(`${url}/orders/o-1`, { method: 'HEAD', headers: customer });
    expect([head.status, head.headers.get('content-length'), await head.text()]).toEqual([
      200,
      String('{"did":"getOrder"}'.length),
      '',
    ]);
  });
});

test('a client that has the current body gets 304, from a service and for the OpenAPI document', async () => {
  await standing(async (url) => {
    for (const path of ['/orders/o-1', '/openapi.json']) {
      const first = await get(url + path, { headers: customer });
      const again = { ...customer, 'if-none-match': first.headers.get('etag') ?? '' };
      expect([path, await get(url + path, { headers: again })]).toMatchObject([path, { status: 304, text: '' }]);
    }
  });
});

test('a tracestate is forwarded only with its own traceparent', async () => {
  await standing(async (url) => {
    const traceparent = '00-0123456789abcdef0123456789abcdef-0123456789abcdef-01';
    for (const given of [traceparent, 'none'])
      await get(`${url}/orders/o-1`, { headers: { ...customer, traceparent: given, tracestate: 'congo=1' } });
    expect(reached.map(({ headers }) => headers['tracestate'])).toEqual(['congo=1', undefined]);
  });
});

test('only a token gives a caller an identity', async () => {
  await standing(async (url) => {
    const forged = { 'x-caller': 'operator:mallory', 'x-deadline': '1', 'x-forwarded-for': '10.0.0.1' };
    await get(`${url}/orders/o-1`, { headers: { ...customer, ...forged } });
    expect(reached[0]?.caller).toEqual({ role: 'customer', customerId: 'c-1' });
    expect(reached[0]?.headers).not.toHaveProperty('x-forwarded-for');
    expect(reached[0]?.headers).not.toHaveProperty('authorization');
    await get(`${url}/products`, { headers: forged });
    expect(reached[1]?.caller).toEqual({ role: 'anonymous' });
    expect(await get(`${url}/orders/o-1`, { headers: forged })).toMatchObject({ status: 401, code: 'token-missing' });
  });
});

test('the gateway sets the deadline of a request, and forwards it with request id and trace context', async () => {
  await standing(
    async (url) => {
      const before = clock.now();
      const traceparent = '00-0123456789abcdef0123456789abcdef-0123456789abcdef-01';
      const answer = await get(`${url}/orders/o-1`, {
        headers: { ...customer, 'x-deadline': '9999999999999', traceparent, 'x-request-id': 'r-5' },
      });
      expect(reached[0]!.deadline).toBeGreaterThanOrEqual(before + 20_000);
      expect(reached[0]!.deadline).toBeLessThanOrEqual(clock.now() + 20_000);
      expect(reached[0]).toMatchObject({ requestId: 'r-5', traceparent });
      expect([answer.headers.get('x-request-id'), answer.headers.get('traceparent')]).toEqual(['r-5', traceparent]);
    },
    { timeoutMs: 20_000 },
  );
});

test('a service that does not answer in time is 504, and the request gives its place back', async () => {
  await standing(
    async (url) => {
      for (let times = 0; times < 2; times += 1)
        expect(await get(`${url}/orders/o-1`, { headers: { ...customer, prefer: 'hang' } })).toMatchObject({
          status: 504,
          code: 'deadline-exceeded',
        });
    },
    { maxInFlight: 1, timeoutMs: 60 },
  );
});

test('a service that cannot be reached is 503 with Retry-After and the rate limit', async () => {
  await standing(async (url) => {
    const answer = await get(`${url}/notifications`, { headers: customer });
    expect(answer).toMatchObject({ status: 503, code: 'service-unavailable' });
    expect(answer.headers.get('retry-after')).toBe('1');
    expect(answer.headers.get('ratelimit')).toMatch(/^"caller";r=\d+;t=\d+$/);
    expect(answer.text).not.toMatch(/notifications|127\.0\.0\.1/);
  });
});

test('a service that does not trust the gateway is 503, and the token is not called invalid', async () => {
  const doubting = verifyCallers(
    createServiceHandler(
      {
        name: 'notifications',
        routes: [recording({ method: 'GET', path: '/notifications', operationId: 'list' })],
        problems: {},
      },
      world(),
    ),
    { secret: 'another' },
    world(),
  );
  services.set('notifications', await listen(doubting, { port: 0, clock, graceMs: 50 }));
  await standing(async (url) => {
    expect(await get(`${url}/notifications`, { headers: customer })).toMatchObject({
      status: 503,
      code: 'service-unavailable',
    });
  });
  await services.get('notifications')?.stop();
  services.delete('notifications');
});

const part = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64url');
const claims = { sub: 'c-1', role: 'operator', iss: identity.issuer, aud: identity.audience, exp: 4_000_000_000 };

test.each<[string, string, () => string | undefined | Promise<string>]>([
  ['no header', 'token-missing', () => undefined],
  ['another scheme', 'token-invalid', () => 'Basic YTpi'],
  ['no token', 'token-invalid', () => 'Bearer '],
  ['two tokens', 'token-invalid', () => 'Bearer a b'],
  ['garbage', 'token-invalid', () => 'Bearer garbage'],
  ['an expired token', 'token-invalid', async () => `Bearer ${await issuer.issue({ customer: 'c-1' }, -60_000)}`],
  ['the algorithm none', 'token-invalid', () => `Bearer ${part({ alg: 'none' })}.${part(claims)}.`],
  [
    'a shared secret',
    'token-invalid',
    () => {
      const text = `${part({ alg: 'HS256' })}.${part(claims)}`;
      return `Bearer ${text}.${createHmac('sha256', JSON.stringify(issuer.jwks)).update(text).digest('base64url')}`;
    },
  ],
  [
    'another issuer',
    'token-invalid',
    async () => {
      const other = await openLocalIssuer({ ...identity, folder: join(folder, 'other') });
      return `Bearer ${await other.issue({ operator: 'mallory' })}`;
    },
  ],
  [
    'another audience',
    'token-invalid',
    async () => {
      const other = await openLocalIssuer({ ...identity, audience: 'elsewhere', folder });
      return `Bearer ${await other.issue({ operator: 'ann' })}`;
    },
  ],
])('with %s nothing is reached: %s', async (_, code, header) => {
  const authorization = await header();
  await standing(async (url) => {
    const answer = await get(`${url}/orders/o-1`, { headers: authorization === undefined ? {} : { authorization } });
    expect(answer).toMatchObject({ status: 401, code });
    const wrong = authorization !== undefined && !authorization.startsWith('Basic');
    expect(answer.headers.get('www-authenticate')).toMatch(
      wrong
        ? /^Bearer realm="tradewind", error="invalid_token", error_description="The .*\."$/
        : /^Bearer realm="tradewind"$/,
    );
    if (authorization !== undefined)
      expect((await get(`${url}/products`, { headers: { authorization } })).status).toBe(401);
  });
  expect(reached).toEqual([]);
});

test.each([
  ['GET', '/'],
  ['GET', '/nowhere'],
  ['GET', '//orders'],
  ['GET', '/orders/'],
  ['GET', '/orders//events'],
  ['GET', '/orders/..%2fcustomers'],
  ['GET', '/orders/o-1%2fevents'],
  ['GET', '/orders/%2e%2e/products'],
  ['GET', '/orders/../products'],
  ['GET', '/orders/./o-1'],
  ['GET', '/orders/..'],
  ['GET', '/orders/o-1\\events'],
  ['GET', '/orders/%'],
  ['GET', '/Orders'],
  ['GET', '/%6frders'],
  ['GET', '/orders;a=b'],
  ['GET', '*'],
  ['GET', 'http://inventory/metrics'],
  ['GET', '/metrics'],
  ['POST', '/orders/o-1/resume'],
  ['GET', '/health/live/x'],
  ['GET', '/docs/assets/index.html'],
  ['GET', '/docs/..%2fservice.ts'],
  ['GET', '/docs/assets/..%2fpackage.json'],
])('%s %s leads nowhere', async (method, target) => {
  await standing(async (_, port) => {
    const answer = await raw(port, `${method} ${target} HTTP/1.1\r\nAuthorization: ${customer['authorization']}`);
    expect(answer).toMatch(/^HTTP\/1\.1 404 /);
    expect(answer).toContain('"code":"route-unknown"');
  });
  expect(reached).toEqual([]);
});

test('a strange id reaches its own route and is refused there', async () => {
  await standing(async (url) => {
    for (const strange of ['%00', 'a%20b', '%2541', '.hidden', "'%20or%201=1--", 'x'.repeat(65), '%F0%9F%98%80'])
      expect(await get(`${url}/orders/${strange}`, { headers: customer })).toMatchObject({
        status: 422,
        code: 'request-invalid',
      });
  });
  expect(reached).toEqual([]);
});

test('a method that a resource does not have is 405 with those it has', async () => {
  await standing(async (url) => {
    const answer = await get(`${url}/orders`, { method: 'DELETE', headers: customer });
    expect([answer.status, answer.code, answer.headers.get('allow')]).toEqual([
      405,
      'method-not-allowed',
      'GET, HEAD, OPTIONS, POST',
    ]);
  });
});

test('a body that is too large or malformed does not reach a route', async () => {
  await standing(async (url) => {
    const post = (body: string) =>
      get(`${url}/orders`, { method: 'POST', headers: { ...customer, 'content-type': 'application/json' }, body });
    expect(await post(JSON.stringify({ note: 'x'.repeat(200_000) }))).toMatchObject({
      status: 413,
      code: 'body-too-large',
    });
    expect(await post(JSON.stringify({ note: 'x'.repeat(10_000_000) }))).toMatchObject({
      status: 413,
      code: 'body-too-large',
    });
    expect(await post('{"note":')).toMatchObject({ status: 400, code: 'malformed-json' });
    expect(await post('{"note":1,"note":"a"}')).toMatchObject({ status: 422, code: 'request-invalid' });
  });
  expect(reached).toEqual([]);
});

test('a caller over its rate limit learns how long to wait, and others are not affected', async () => {
  const other = { authorization: `Bearer ${await issuer.issue({ customer: 'c-2' })}` };
  await standing(
    async (url) => {
      const answers = await Promise.all([1, 2, 3, 4].map(() => get(`${url}/orders/o-1`, { headers: customer })));
      expect(answers.map((answer) => answer.status).sort()).toEqual([200, 200, 429, 429]);
      const refused = answers.find((answer) => answer.status === 429);
      expect([refused?.code, refused?.headers.get('retry-after')]).toEqual(['rate-limited', '10']);
      expect([refused?.headers.get('ratelimit-policy'), refused?.headers.get('ratelimit')]).toEqual([
        '"caller";q=2;w=20',
        '"caller";r=0;t=20',
      ]);
      expect(new Set(answers.map((answer) => answer.headers.get('ratelimit')))).toEqual(
        new Set(['"caller";r=1;t=10', '"caller";r=0;t=20']),
      );
      expect((await get(`${url}/orders/o-1`, { headers: other })).status).toBe(200);
    },
    { rate: { perSecond: 0.1, burst: 2 } },
  );
});

test('requests over the limit of concurrent ones are 503, and later ones succeed', async () => {
  await standing(
    async (url) => {
      const slow = [1, 2].map(() => get(`${url}/orders/o-1`, { headers: { ...customer, prefer: 'hold' } }));
      while (reached.length < 2) await clock.sleep(2);
      expect(await get(`${url}/orders/o-1`, { headers: customer })).toMatchObject({
        status: 503,
        code: 'service-unavailable',
      });
      held.resolve();
      expect((await Promise.all(slow)).map((answer) => answer.status)).toEqual([200, 200]);
      expect((await get(`${url}/orders/o-1`, { headers: customer })).status).toBe(200);
    },
    { maxInFlight: 2, timeoutMs: 120_000 },
  );
});

test('the document describes the routed public operations only', async () => {
  await standing(async (url) => {
    const { json } = await get(`${url}/openapi.json`);
    expect(Object.keys(json['paths'] as object).sort()).toEqual([
      '/orders',
      '/orders/{orderId}',
      '/orders/{orderId}/cancel',
      '/orders/{orderId}/events',
      '/products',
    ]);
    expect(json['openapi']).toBe('3.1.0');
  });
});

test('only operators are told what the gateway knows of the replicas that it calls', async () => {
  await standing(async (url) => {
    const operator = { authorization: `Bearer ${await issuer.issue({ operator: 'eve' })}` };
    const statuses = await Promise.all(
      [{}, customer, operator].map(async (headers) => (await get(`${url}/calls`, { headers })).status),
    );
    expect(statuses).toEqual([401, 403, 200]);
  });
});

test('the pages at /docs are served whole, with a policy that keeps other scripts out', async () => {
  await standing(async (url) => {
    const page = await get(`${url}/docs`);
    expect(page.headers.get('content-security-policy')).toMatch(/default-src 'none'; script-src 'self';/);
    const parts = [...page.text.matchAll(/(?:src|href)="([^"]+)"/g)].map((found) => found[1]);
    expect(parts.length).toBe(4);
    for (const each of parts) expect([each, (await get(url + each)).status]).toEqual([each, 200]);
    expect(page.text).not.toMatch(/<script>|https?:/);
  });
});

const SAYS_SHOP = { 'x-forwarded-prefix': '/shop/' };
const TRUSTING = { proxies: ['loopback'] };

test.each<[string, Partial<GatewaySettings>, Record<string, string>, string, string]>([
  ['no prefix', {}, {}, '', ''],
  ['a trusted proxy that names its prefix', TRUSTING, SAYS_SHOP, '', '/shop'],
  ['two proxies that each name a part', TRUSTING, { 'x-forwarded-prefix': '/eu, /shop' }, '', '/eu/shop'],
  ['a prefix from an untrusted sender', { proxies: ['10.0.0.0/8'] }, SAYS_SHOP, '', ''],
  ['a proxy that removes the prefix in silence', { pathPrefix: '/shop' }, {}, '', '/shop'],
  ['a proxy that passes the prefix on', { pathPrefix: '/api/v1.0' }, {}, '/api/v1.0', '/api/v1.0'],
  ['both a header and a setting', { ...TRUSTING, pathPrefix: '/store' }, SAYS_SHOP, '', '/shop'],
  ['a prefix that a route begins with', { pathPrefix: '/orders' }, {}, '', '/orders'],
  ['a prefix that is a part of a segment', { pathPrefix: '/order' }, {}, '', '/order'],
])('with %s, links, redirects and documents lead where the client is', async (...row) => {
  const [, settings, said, sent, prefix] = row;
  await standing(
    async (origin) => {
      const [url, init] = [origin + sent, { headers: said, redirect: 'manual' } as const];
      const { headers } = await get(`${url}/orders/7`, { headers: { ...said, ...customer, prefer: 'links' } });
      expect(Object.keys(LINKS).map((name) => headers.get(name))).toEqual([
        prefix + LINKS.location,
        LINKS['content-location'],
        `<${prefix}${LINKS.link.slice(1)}`,
      ]);
      expect((await get(url, init)).headers.get('location')).toBe(`${prefix}/console`);
      expect((await get(`${url}/openapi.json`, init)).json['servers']).toEqual(prefix ? [{ url: prefix }] : undefined);
      expect((await get(`${url}/docs/`, init)).text).toContain(`src="${prefix}/docs/start.js"`);
      expect((await get(`${url}/docs/start.js`, init)).text).toContain(`'${prefix}/openapi.json'`);
    },
    { ...settings, hasConsole: true },
  );
});

test('a forwarded prefix that is no plain path is ignored', async () => {
  await standing(
    async (url) => {
      for (const odd of [
        '//elsewhere.test',
        '/\\elsewhere.test',
        'shop',
        '/a/../b',
        '/%2E%2e',
        '/"><b>',
        '/a?b',
        '/a, b',
      ]) {
        const { headers } = await get(url, { headers: { 'x-forwarded-prefix': odd }, redirect: 'manual' });
        expect([odd, headers.get('location')]).toEqual([odd, '/console']);
      }
    },
    { ...TRUSTING, hasConsole: true },
  );
});

/**
 * Asks the gateway's readiness until it shows these states of the services, or for 20 s. The gateway checks them at most
 * once a second, and takes a service for unreachable whose answer is a second late.
 */
async function askReadiness(url: string, states: Record<string, string>) {
  for (const end = clock.now() + 20_000; ; await clock.sleep(50)) {
    const answer = await get(`${url}/health/ready`);
    if (isDeepStrictEqual({ ...Object(answer.json['services']) }, states) || clock.now() > end) return answer;
  }
}

test('ready says which services answer', async () => {
  await standing(async (url) => {
    const services = {
      orders: 'ready',
      'order-history': 'ready',
      inventory: 'ready',
      customers: 'unreachable',
      notifications: 'unreachable',
      payments: 'unreachable',
    };
    expect(await askReadiness(url, services)).toMatchObject({ status: 200, json: { status: 'ready', services } });
    expect(await get(`${url}/health/live`)).toMatchObject({ status: 200, json: { status: 'live' } });
    const ofKubelet = await fetch(`${url}/health/ready`, { headers: { 'user-agent': 'kube-probe/1.34' } });
    expect(await ofKubelet.json()).toEqual({ status: 'ready' });
  });
});

test('only an operator is told why a service refuses work, and a bad token does not fail the probe', async () => {
  const handler = createServiceHandler({ name: 'late', routes: [], problems: {} }, world());
  const health = { unreadyReasons: () => Promise.resolve(['store-behind-log']) };
  const late = await listen(withHealth(handler, health), { port: 0, clock, graceMs: 50 });
  services.set('late', late);
  await standing(
    async (url) => {
      await askReadiness(url, { late: 'unready' });
      const operator = { authorization: `Bearer ${await issuer.issue({ operator: 'eve' })}` };
      const callers = [{}, customer, { authorization: 'Bearer forged' }, operator];
      const answers = await Promise.all(callers.map((headers) => get(`${url}/health/ready`, { headers })));
      expect(answers.map(({ status, json }) => [status, json['refusals']])).toEqual([
        [503, undefined],
        [503, undefined],
        [503, undefined],
        [503, { late: ['store-behind-log'] }],
      ]);
      await late.stop();
    },
    {},
    { services: [{ name: 'late' }] },
  );
  services.delete('late');
});

test('it is ready once a service was, and stays ready when all are down: a 503 tells more than a refused connection', async () => {
  const reasons: string[] = ['starting'];
  const handler = createServiceHandler({ name: 'late', routes: [], problems: {} }, world());
  const late = await listen(withHealth(handler, { unreadyReasons: () => Promise.resolve(reasons) }), {
    port: 0,
    clock,
    graceMs: 50,
  });
  services.set('late', late);
  await standing(
    async (url) => {
      expect(await askReadiness(url, { late: 'unready' })).toMatchObject({
        status: 503,
        json: { reasons: ['no service was ready yet'], services: { late: 'unready' } },
      });
      reasons.length = 0;
      expect(await askReadiness(url, { late: 'ready' })).toMatchObject({
        status: 200,
        json: { services: { late: 'ready' } },
      });
      await late.stop();
      expect(await askReadiness(url, { late: 'unreachable' })).toMatchObject({
        status: 200,
        json: { status: 'ready', services: { late: 'unreachable' } },
      });
    },
    {},
    { services: [{ name: 'late' }] },
  );
  services.delete('late');
});
