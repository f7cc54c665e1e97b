import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { listen, type ListeningServer } from '@tradewind/chassis/http/express/listen.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { createCors } from './cors.ts';

const SHOP = 'https://shop.example';
const open: ListeningServer[] = [];

async function serving(origins: string[], takesCookies = false): Promise<string> {
  const headers = { location: '/orders/o-1', vary: 'accept', 'x-total-count': '7' };
  const api = () => Promise.resolve({ status: 202, headers, body: '{}' });
  const server = await listen(api, {
    port: 0,
    clock,
    mounts(app) {
      app.get('/console/api/session', (_request: unknown, response: { json(body: object): void }) =>
        response.json({ token: 'of an operator' }),
      );
    },
    middleware: createCors(origins, takesCookies),
  });
  open.push(server);
  return server.url;
}

let shops: string;
beforeAll(async () => {
  shops = await serving([SHOP, 'capacitor://localhost']);
});
afterAll(() => Promise.all(open.map((each) => each.stop())));

const place = (url: string, origin: string) => fetch(`${url}/orders`, { method: 'POST', headers: { origin } });
const preflight = (url: string, origin: string) =>
  fetch(`${url}/orders`, {
    method: 'OPTIONS',
    headers: {
      origin,
      'access-control-request-method': 'POST',
      'access-control-request-headers': 'authorization,content-type,idempotency-key',
    },
  });

test('a front end of an allowed origin may send requests with token and key, and read the Location of its order', async () => {
  const asked = await preflight(shops, SHOP);
  expect([
    asked.status,
    asked.headers.get('access-control-allow-origin'),
    asked.headers.get('access-control-allow-headers'),
  ]).toEqual([204, SHOP, 'authorization,content-type,idempotency-key']);
  expect(asked.headers.get('access-control-allow-methods')).toMatch(/PUT.*POST.*DELETE/);
  const { status, headers } = await place(shops, SHOP);
  expect([status, headers.get('access-control-allow-origin'), headers.get('vary')]).toEqual([
    202,
    SHOP,
    'Origin, accept',
  ]);
  expect(headers.get('access-control-expose-headers')).toContain('Location');
  expect(headers.get('access-control-expose-headers')).toContain('x-total-count');
  expect(headers.get('access-control-allow-credentials')).toBeNull();
});

test('a front end of another origin may not, and none may if no origin is configured', async () => {
  const closed = await serving([]);
  for (const answer of [
    await place(shops, 'https://evil.example'),
    await preflight(shops, 'https://shop.example.evil.example'),
    await place(closed, SHOP),
    await preflight(closed, SHOP),
  ])
    expect(answer.headers.get('access-control-allow-origin')).toBeNull();
});

test("* allows every origin, but never access to the console's tokens", async () => {
  const everyone = await serving(['*']);
  expect((await place(everyone, SHOP)).headers.get('access-control-allow-origin')).toBe('*');
  const session = await fetch(`${everyone}/console/api/session`, { headers: { origin: SHOP } });
  expect([session.status, session.headers.get('access-control-allow-origin')]).toEqual([200, null]);
});

test('where a cookie names the caller, a listed origin may send it, but no other, and none under *', async () => {
  const [listed, everyone] = [await serving([SHOP], true), await serving([SHOP, '*'], true)];
  const answers = [
    preflight(listed, SHOP),
    place(listed, SHOP),
    place(listed, 'https://evil.example'),
    place(everyone, SHOP),
  ];
  const allowed = (await Promise.all(answers)).map(({ headers }) =>
    ['origin', 'credentials'].map((name) => headers.get(`access-control-allow-${name}`)),
  );
  expect(allowed).toEqual([
    [SHOP, 'true'],
    [SHOP, 'true'],
    [null, expect.anything()],
    ['*', null],
  ]);
});
