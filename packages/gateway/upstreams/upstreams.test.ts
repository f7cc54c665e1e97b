import { afterEach, expect, test } from '@jest/globals';
import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { createServer, request, type IncomingMessage, type RequestListener, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { tokenErrors } from '@tradewind/chassis/auth/token-verifier.ts';
import { decodeCaller } from '@tradewind/chassis/http/caller.ts';
import { listen } from '@tradewind/chassis/http/express/listen.ts';
import { createInProcessHttpClient } from '@tradewind/chassis/http/in-process-client.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { upstream } from '@tradewind/declaration/programs/upstream.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { waitUntil } from '../../../test/wait-until.ts';
import { gateway } from '../service.ts';
import { openUpstreams } from './system/open.ts';

const SECRET = 's'.repeat(32);
const ADA = { authorization: 'Bearer customer:ada;tenant=acme;roles=merchant' };
const closing: (() => unknown)[] = [];
afterEach(() => Promise.all(closing.splice(0).map((close) => close())));

async function verify(token: string) {
  if (!token.includes(':')) throw tokenErrors.error('token-invalid', 'the token is malformed');
  return decodeCaller(token);
}

const ok: RequestListener = (_, response) => response.end('ok');

async function open(options: Partial<Parameters<typeof upstream>[1]> = {}, replicas = [ok]) {
  const seen: (Pick<IncomingMessage, 'url' | 'headers' | 'method'> & { body: Buffer })[] = [];
  const origins = replicas.map(async (answer) => {
    const server = createServer(async (asked, response) => {
      const { url, headers, method } = asked;
      if (url === '/health/ready') return void response.writeHead(404).end();
      seen.push({ url, headers, method, body: await buffer(asked) });
      answer(asked, response);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    closing.push(() => server.close().closeAllConnections());
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  });
  const manifest = {
    name: 'post',
    services: [{ name: 'own' }],
    routes: [{ method: 'GET' as const, path: '/claims/moved', service: 'own' }],
    upstreams: [upstream('claims', { roles: ['merchant'], ...options })],
  };
  const runtime = { clock, random, logger: pino({ level: 'silent' }), metrics: new Registry() };
  const env = { CLAIMS_PROGRAM_URL: (await Promise.all(origins)).join(), CLAIMS_PROGRAM_SECRET: SECRET };
  const upstreams = await openUpstreams(manifest, env, runtime);
  const http = createInProcessHttpClient(() => async () => ({ status: 200, headers: {}, body: 'ours' }), clock);
  const door = gateway(manifest, { http, upstreams, tokens: { verify } }, runtime);
  const { port, stop } = await listen(door.handler, { port: 0, clock, bodies: door.bodies, lightSignals: true });
  closing.push(stop, upstreams.close);
  const begin = async (line: string, headers: object = ADA, body?: Buffer) => {
    const [method, path] = line.split(' ');
    const sent = request({ host: '127.0.0.1', port, method, path, headers: { ...headers }, agent: false }).end(body);
    return ((await once(sent, 'response')) as [IncomingMessage])[0];
  };
  const send = async (...args: Parameters<typeof begin>) => {
    const answer = await begin(...args);
    return { status: answer.statusCode, headers: answer.headers, text: (await buffer(answer)).toString() };
  };
  return { begin, send, seen, metrics: runtime.metrics };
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

test('an answer of unknown length comes piece by piece, outlasts the deadline, and ends when its client leaves', async () => {
  let served: ServerResponse | undefined;
  const streams: RequestListener = (_, response) => (served = response).write('one');
  const answer = await (await open({ deadline: '2s' }, [streams])).begin('GET /claims');
  expect(String(await once(answer, 'data'))).toBe('one');
  await clock.sleep(2_100);
  served!.write('two');
  expect(String(await once(answer, 'data'))).toBe('two');
  answer.destroy();
  await once(served!, 'close');
});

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
