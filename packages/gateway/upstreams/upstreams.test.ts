import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { createServer, request, type IncomingMessage, type RequestListener, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { afterEach, expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { upstream } from '@tradewind/core/programs/upstream.ts';
import { SECRET, startGateway, tokenWith, type UpstreamOptions } from '../../../test/harness/upstream-gateway.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';

const ADA = { authorization: 'Bearer customer:ada;tenant=acme;roles=merchant' };
const closing: (() => unknown)[] = [];
afterEach(() => Promise.all(closing.splice(0).map((close) => close())));

const ok: RequestListener = (_, response) => response.end('ok');

async function open(options: UpstreamOptions = {}, replicas = [ok]) {
  const seen: (Pick<IncomingMessage, 'url' | 'headers' | 'method'> & { body: Buffer })[] = [];
  const ports = replicas.map(async (answer) => {
    const server = createServer(async (asked, response) => {
      const { url, headers, method } = asked;
      if (url === '/health/ready') return void response.writeHead(404).end();
      seen.push({ url, headers, method, body: await buffer(asked) });
      answer(asked, response);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    closing.push(() => server.close().closeAllConnections());
    return (server.address() as AddressInfo).port;
  });
  const { port, metrics, stop } = await startGateway(await Promise.all(ports), options, {
    origins: ['https://shop.example'],
    login: { sessions: new Set(['s1']) },
  });
  closing.push(stop);
  const begin = async (line: string, headers: object = ADA, body?: Buffer) => {
    const [method, path] = line.split(' ');
    const sent = request({ host: '127.0.0.1', port, method, path, headers: { ...headers }, agent: false }).end(body);
    return ((await once(sent, 'response')) as [IncomingMessage])[0];
  };
  const send = async (...args: Parameters<typeof begin>) => {
    const answer = await begin(...args);
    return { status: answer.statusCode, headers: answer.headers, text: (await buffer(answer)).toString() };
  };
  return { begin, send, seen, metrics };
}

test('a caller needs a token with the role, and cannot name itself in any spelling', async () => {
  const { send, seen } = await open();
  expect((await send('GET /claims', {})).status).toBe(401);
  expect((await send('GET /claims', { authorization: 'Bearer customer:eve' })).status).toBe(403);
  const forged = [
    'X-Caller',
    'X-Caller-Id',
    'X_Caller_Id',
    'x.caller.roles',
    'X-Caller-Token',
    'X-Forwarded-For',
    'X-Forwarded-Host',
  ];
  await send('GET /claims', {
    ...ADA,
    ...Object.fromEntries(forged.map((name) => [name, 'forged'])),
    connection: 'x-caller-id',
  });
  expect(seen).toHaveLength(1);
  const { headers } = seen[0]!;
  expect(JSON.stringify(headers)).not.toMatch(/forged|Bearer/);
  expect(headers).toMatchObject({ 'x-caller-id': 'ada', 'x-caller-roles': 'merchant', 'x-caller-tenant': 'acme' });
  const [head, claims = '', signature] = String(headers['x-caller-token']).split('.');
  expect(signature).toBe(createHmac('sha256', SECRET).update(`${head}.${claims}`).digest('base64url'));
  expect(JSON.parse(Buffer.from(claims, 'base64url').toString())).toMatchObject({
    sub: 'ada',
    tenant: 'acme',
    aud: 'claims',
  });
});

test.each([
  ['ada', 'ada'],
  ['auth0|64b1f0', 'auth0|64b1f0'],
  [`${'k'.repeat(70)}+a@example.org`, `${'k'.repeat(70)}+a@example.org`],
  ['Zoë 5%\r\n', 'Zo%C3%AB%205%25%0D%0A'],
])('the program learns the subject %j as the provider wrote it', async (sub, header) => {
  const { send, seen } = await open();
  await send('GET /claims', { authorization: `Bearer ${tokenWith({ sub, tenant: 'org|42' })}` });
  const { headers } = seen[0]!;
  expect(headers).toMatchObject({
    'x-caller-subject': header,
    'x-caller-tenant': '_.org.7C42',
    'x-caller-tenant-claim': 'org|42',
  });
  const claims = JSON.parse(Buffer.from(String(headers['x-caller-token']).split('.')[1]!, 'base64url').toString());
  expect(claims).toMatchObject({ sub: headers['x-caller-id'], subject: sub, tenant_claim: 'org|42' });
});

test('with passToken, the program gets the token that the gateway has checked', async () => {
  const { send, seen } = await open({ passToken: true });
  await send('GET /claims', { authorization: 'Bearer forged' });
  await send('GET /claims');
  expect(seen).toMatchObject([{ headers: { ...ADA, 'x-caller-id': 'ada' } }]);
});

const cookie = 'theme=dark; session=s1';

test.each([
  ['a session', {}, { cookie }, { 'x-caller-id': 'ada', cookie: 'theme=dark' }],
  ['an API key', {}, { 'x-api-key': 's1' }, { 'x-caller-id': 'ada' }],
  [
    'a session beside a token',
    {},
    { ...ADA, cookie, 'x-api-key': 's1' },
    { 'x-caller-id': 'ada', cookie: 'theme=dark' },
  ],
  ['a session from another site', { roles: [] }, { cookie, 'sec-fetch-site': 'cross-site' }, { cookie: 'theme=dark' }],
  ['a session, with passToken', { passToken: true }, { cookie }, { 'x-caller-id': 'ada', cookie }],
  ["the program's own session", { roles: [] }, { cookie: 'session=its' }, { cookie: 'session=its' }],
  [
    "a session beside the program's own key",
    { roles: [] },
    { cookie, 'x-api-key': 'its' },
    { cookie: 'theme=dark', 'x-api-key': 'its' },
  ],
  [
    "a session and a key beside the program's own token",
    { roles: [] },
    { cookie, 'x-api-key': 's1', authorization: 'Bearer its' },
    { cookie: 'theme=dark', authorization: 'Bearer its' },
  ],
])('of %s, the program gets only what it needs', async (_, options, sent, expected) => {
  const { send, seen } = await open(options);
  await send('POST /claims', sent);
  const names = ['x-caller-id', 'cookie', 'x-api-key', 'authorization'];
  expect(Object.fromEntries(names.map((name) => [name, seen[0]!.headers[name]]))).toEqual(expected);
});

test('past a limit, the problem names it', async () => {
  const { send } = await open({ deadline: '1s' }, [
    ({ url }, response) => url === '/claims/wide' && response.setHeader('a', 'a'.repeat(20_000)).end(),
  ]);
  expect((await send('GET /claims/slow')).text).toContain('within its deadline of 1000 ms');
  expect((await send('POST /claims/wide')).text).toMatch(/502,"code":"upstream-headers-too-large".*more than 16 KiB/);
  expect((await send('GET /claims', { a: 'a'.repeat(20_000) })).text).toContain('may have 16384 bytes');
});

test('no write goes out on a connection that the program may be about to close', async () => {
  const { send } = await open({}, [
    ({ socket }, response) => response.setHeader('connection', 'keep-alive').end(String(socket.remotePort)),
  ]);
  const first = await send('POST /claims');
  await clock.sleep(950);
  expect((await send('POST /claims')).text).not.toBe(first.text);
});

test('an open upstream keeps its own login, and its 401 is its own', async () => {
  const { send, seen } = await open({ roles: [] }, [(_, response) => response.writeHead(401).end('who?')]);
  for (const authorization of ['Basic YTpi', 'Bearer its-own', ADA.authorization])
    expect(await send('GET /claims', { authorization, 'x-caller-id': 'eve' })).toMatchObject({
      status: 401,
      text: 'who?',
    });
  expect(seen.map(({ headers }) => [headers.authorization, headers['x-caller-id']])).toEqual([
    ['Basic YTpi', undefined],
    ['Bearer its-own', undefined],
    [undefined, 'ada'],
  ]);
});

test("paths pass as they are, none leads out of the prefix, and a service's route comes first", async () => {
  const { send, seen } = await open();
  const passing = [
    'GET /claims/',
    'DELETE /claims/a%2Fb//c/?q=..&q=%zz',
    'OPTIONS /claims/a..b',
    'HEAD /claims',
    'PROPFIND /claims/',
    'PUT /claims/moved',
  ];
  for (const line of passing) await send(line);
  for (const path of ['s', '/../admin', '/%2E%2e/admin', '/..%2fadmin', '/..;/admin', '/..\\admin', '/..'])
    expect([path, (await send(`GET /claims${path}`)).status]).toEqual([path, 404]);
  expect((await send('GET /claims/moved')).text).toBe('ours');
  expect(seen.map(({ method, url }) => `${method} ${url}`)).toEqual(passing);
});

test.each([
  [{}, '/claims?a=1', '/next/'],
  [{ strip: true }, '/?a=1', '/claims/next/'],
  [{ path: '/', strip: true }, '/claims?a=1', '/next/'],
])('with %j, cookies, the host and a redirect pass', async (options, url, location) => {
  const headers = {
    'set-cookie': ['a=1; Expires=Wed, 21 Oct 2099 07:28:00 GMT', 'b=2'],
    'x-name': Buffer.from('Tromsø 北').toString('latin1'),
  };
  const { send, seen } = await open(options, [
    (_, response) => response.writeHead(302, { ...headers, location: '/next/' }).end(),
  ]);
  const own = { cookie: 'a=0; b=0', host: 'shop.example', range: 'bytes=0-1', 'x-name': headers['x-name'] };
  expect(await send('GET /claims?a=1', { ...ADA, ...own })).toMatchObject({
    status: 302,
    headers: { ...headers, location },
  });
  expect(seen).toMatchObject([{ url, headers: own }]);
});

test.each([
  ['http://shop.example/next/?a=1', 'http://shop.example/claims/next/?a=1'],
  ['https://shop.example.org/login', 'https://shop.example.org/login'],
])('with strip, the redirect to %s leads to %s', async (location, expected) => {
  const { send } = await open({ strip: true }, [(_, response) => response.writeHead(308, { location }).end()]);
  expect((await send('GET /claims/next', { ...ADA, host: 'shop.example' })).headers.location).toBe(expected);
});

test('an upload passes up to the limit of its upstream', async () => {
  const { send, seen } = await open({ bodyLimit: 3e6 });
  const photo = Buffer.alloc(3e6, '00ff80', 'hex');
  expect((await send('POST /claims', { ...ADA, expect: '100-continue' }, photo)).status).toBe(200);
  expect((await send('POST /claims', ADA, Buffer.alloc(3e6 + 1))).status).toBe(413);
  expect(seen.map(({ body }) => body.equals(photo))).toEqual([true]);
});

test.each([
  [200, {}],
  [404, { 'content-length': 9 }],
])(
  'an answer %i with %j comes piece by piece, outlasts the deadline, and ends when its client leaves',
  async (status, headers) => {
    let served: ServerResponse | undefined;
    const streams: RequestListener = (_, response) => (served = response).writeHead(status, headers).write('one');
    const answer = await (await open({ deadline: '2s' }, [streams])).begin('GET /claims');
    expect(String(await once(answer, 'data'))).toBe('one');
    await clock.sleep(2_100);
    served!.write('two');
    expect(String(await once(answer, 'data'))).toBe('two');
    answer.destroy();
    await once(served!, 'close');
  },
);

test.each([
  ['POST', false, 'k', 1],
  ['PUT', true, '', 1],
  ['POST', true, 'k', 2],
  ['GET', false, '', 2],
])(
  'a %s whose connection breaks (idempotent: %s, key: "%s") is sent %i times',
  async (method, idempotent, key, times) => {
    const { send, seen } = await open({ idempotent }, [({ socket }) => socket.destroy()]);
    expect((await send(`${method} /claims`, { ...ADA, 'idempotency-key': key })).status).toBe(504);
    expect(seen).toHaveLength(times);
  },
);

test('a replica whose health path fails gets no requests', async () => {
  const sick: RequestListener = ({ url }, response) => response.writeHead(url === '/up' ? 500 : 200).end('sick');
  const { send, metrics } = await open({ health: '/up' }, [ok, sick]);
  await send('POST /claims');
  await waitUntil('the ejection', async () =>
    /ejections_total\{service="claims-program"\} [1-9]/.test(await metrics.metrics()),
  );
  for (let n = 0; n < 4; n += 1) expect((await send('POST /claims')).text).toBe('ok');
});

test.each([
  [{}, 'needs a list of roles'],
  [{ role: [] }, 'did you mean roles'],
  [{ roles: [], path: '/claims/' }, 'without a slash at its end'],
  [{ roles: [], bodyLimit: 1e9 }, 'from 1 to 16777216'],
])('%j is refused', (options, fault) => expect(() => upstream('claims', options as never)).toThrow(fault));
