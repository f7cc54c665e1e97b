import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { listen, type ListeningServer } from '@tradewind/chassis/http/express/listen.ts';
import { createUndiciHttpClient } from '@tradewind/chassis/http/undici/client.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { sampleManifest } from './conformance/sample-manifest.ts';
import { gateway } from './service.ts';

/** The requests that reached the service behind the gateway: method, path and length of the body. */
let reached: string[] = [];
let headers: Record<string, unknown> = {};
let respond: (response: ServerResponse) => void;
const service = createServer((request, response) => {
  let length = 0;
  request.on('data', (chunk: Buffer) => (length += chunk.length));
  request.on('end', () => {
    reached.push(`${request.method} ${request.url} ${length}`);
    headers = request.headers;
    respond(response);
  });
});
const http = createUndiciHttpClient({
  resolve: () => `http://127.0.0.1:${(service.address() as AddressInfo).port}`,
  clock,
  connectTimeoutMs: 120_000,
});
let front: ListeningServer;
/** The same gateway with a timeout for headers that only its own test may run into. */
let impatient: ListeningServer;

beforeAll(async () => {
  await once(service.listen(0, '127.0.0.1'), 'listening');
  const tokens = { verify: () => Promise.resolve({ role: 'customer' as const, customerId: 'c-1' }) };
  const runtime = { clock, random, logger: pino({ level: 'silent' }), metrics: new Registry() };
  const { handler } = gateway(sampleManifest, { http, tokens }, runtime, { timeoutMs: 120_000 });
  front = await listen(handler, { port: 0, clock });
  impatient = await listen(handler, { port: 0, clock, headersTimeoutMs: 100 });
});
beforeEach(() => {
  reached = [];
  respond = (response) => response.end('{}');
});
afterAll(async () => {
  await Promise.all([front.stop(), impatient.stop()]);
  await http.close();
  service.closeAllConnections();
  await once(service.close(), 'close');
});

/** Sends raw bytes, and returns all that comes back until the gateway closes the connection. */
function send(bytes: string, to = front): Promise<string> {
  return new Promise((resolve) => {
    let got = '';
    const socket = connect(to.port, '127.0.0.1', () => void socket.write(bytes, 'latin1'));
    socket.on('data', (chunk) => (got += chunk.toString()));
    socket.on('error', () => undefined);
    socket.on('close', () => resolve(got));
  });
}

const COMMON = 'Host: shop\r\nAuthorization: Bearer t\r\n';
const get = (more = '', target = '/orders/o-1', method = 'GET') =>
  `${method} ${target} HTTP/1.1\r\n${COMMON}Connection: close\r\n${more}\r\n`;
const post = (more: string, body: string) => get(more, '/orders', 'POST') + body;
const chunked = (body: string) => post('Transfer-Encoding: chunked\r\n', body);

test.each([
  ['Content-Length with Transfer-Encoding', post('Content-Length: 4\r\nTransfer-Encoding: chunked\r\n', '0\r\n\r\n')],
  ['two lengths', post('Content-Length: 2\r\nContent-Length: 4\r\n', '{}GE')],
  ['one length twice', post('Content-Length: 2\r\nContent-Length: 2\r\n', '{}')],
  ['a length with a sign', post('Content-Length: +2\r\n', '{}')],
  ['chunked, and then another coding', post('Transfer-Encoding: chunked, identity\r\n', '0\r\n\r\n')],
  ['an unknown coding', post('Transfer-Encoding: xchunked\r\n', '0\r\n\r\n')],
  ['a chunk size that is no number', chunked('zz\r\n{}\r\n0\r\n\r\n')],
  ['a chunk size beyond 64 bits', chunked('fffffffffffffffff\r\n{}\r\n0\r\n\r\n')],
  ['a chunk longer than its size', chunked('2\r\n{}xx\r\n0\r\n\r\n')],
  ['a bare LF after a chunk size', chunked('2\n{}\r\n0\r\n\r\n')],
  ['bare LFs between headers', get().replaceAll('\r\n', '\n')],
  ['a bare CR in a value', get('X-A: a\rb\r\n')],
  ['NUL in a value', get('X-A: a\0b\r\n')],
  ['a folded header', get('X-A: a\r\n b\r\n')],
  ['a space before the colon', post('Content-Length : 2\r\n', '{}')],
  ['no host', get().replace('Host: shop\r\n', '')],
  ['two hosts', get('Host: other\r\n')],
  ['a user in the target', get('', 'http://me@shop/orders/o-1')],
  ['chunks in HTTP/1.0', chunked('0\r\n\r\n').replace('1.1', '1.0')],
  ['the preface of HTTP/2', 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'],
])('%s is refused with 400, and what follows it is no request', async (_, bytes) => {
  expect(await send(`${bytes}${get()}`)).toMatch(/^HTTP\/1\.1 400 /);
  expect(reached).toEqual([]);
});

test.each([
  ['20 KB of headers', 431, get(`X-A: ${'x'.repeat(20_000)}\r\n`)],
  ['a tunnel', 405, get('', 'elsewhere:443', 'CONNECT')],
  ['TRACE', 405, get('', '/orders', 'TRACE')],
  ['an expectation that nobody knows', 417, get('Expect: more\r\n')],
  ['an asterisk as the target of a GET', 404, get('', '*')],
  ['a coding before chunked', 501, post('Transfer-Encoding: gzip, chunked\r\n', '0\r\n\r\n')],
  ['an encoded path', 404, get('', '/%6frders')],
  ['an encoded slash', 404, get('', '/products/..%2forders')],
  ['dot segments', 404, get('', '/products/../orders')],
])('%s is refused with %i', async (_, status, bytes) => {
  expect(await send(bytes)).toMatch(new RegExp(`^HTTP/1\\.1 ${status} `));
  expect(reached).toEqual([]);
});

test.each([
  ['1,500 small headers', get(Array.from({ length: 1_500 }, (_, n) => `a${n}: \r\n`).join(''))],
  ['the absolute form', get('', 'http://shop/orders/o-1')],
  ['the absolute form with another host', get('', 'http://elsewhere.invalid:8080/orders/o-1')],
  ['HTTP/1.0 without a host', get().replace('1.1', '1.0').replace('Host: shop\r\n', '')],
  ['an empty line before the request', `\r\n${get()}`],
  ['a wish to upgrade', get('Upgrade: websocket\r\n').replace('close', 'upgrade, close')],
  ['a forged identity and address', get('X-Caller: operator:mallory\r\nX-Forwarded-For: 10.0.0.1\r\n')],
])('%s is harmless', async (_, bytes) => {
  expect(await send(bytes)).toMatch(/^HTTP\/1\.1 200 /);
  expect(reached).toEqual(['GET /orders/o-1 0']);
  expect(headers).toMatchObject({ 'x-caller': 'customer:c-1' });
  for (const name of ['x-forwarded-for', 'upgrade', 'a7']) expect(headers).not.toHaveProperty(name);
});

test('HEAD has no body, and pipelined requests get their answers in order', async () => {
  expect(await send(get('', '/orders/o-1', 'HEAD'))).toMatch(/^HTTP\/1\.1 200 .*\r\n\r\n$/s);
  const [first, second] = ['/orders', '/nowhere'].map((path) => `GET ${path} HTTP/1.1\r\n${COMMON}\r\n`);
  const answers = await send(`${first}${second}${get()}`);
  expect([...answers.matchAll(/HTTP\/1\.1 (\d+)/g)].map(([, status]) => status)).toEqual(['200', '404', '200']);
});

test('a client that does not end its headers is cut off', async () => {
  expect(await send('GET /orders HTTP/1.1\r\nHost: shop\r\n', impatient)).toMatch(
    /^HTTP\/1\.1 408 .*"code":"request-too-slow"/s,
  );
  expect(reached).toEqual([]);
});

test('OPTIONS * is answered by the server itself', async () => {
  expect(await send(get('', '*', 'OPTIONS'))).toMatch(/^HTTP\/1\.1 204 /);
  expect(reached).toEqual([]);
});

test('the gateway answers Expect: 100-continue itself, and the service gets the whole body', async () => {
  const answer = await send(post('Expect: 100-continue\r\nContent-Length: 2\r\n', '{}'));
  expect(answer).toMatch(/^HTTP\/1\.1 100 Continue\r\n\r\nHTTP\/1\.1 200 /);
  expect(reached).toEqual(['POST /orders 2']);
  expect(headers).not.toHaveProperty('expect');
});

test("nothing of a service's interim responses is in the final one", async () => {
  respond = (response) => {
    response.writeProcessing();
    response.writeEarlyHints({
      link: '</a.css>; rel=preload',
      'content-type': 'text/event-stream',
      'set-cookie': 'a=1',
    });
    response.writeHead(201).end('done');
  };
  const answer = await send(get());
  expect(answer).toMatch(/^HTTP\/1\.1 201 .*content-length: 4\r\n.*\r\ndone$/s);
  expect(answer).not.toMatch(/a\.css|event-stream|cookie/);
});

test('a 100 that nobody asked for is a broken answer, and is not taken for the final one', async () => {
  respond = (response) => {
    response.writeContinue();
    response.end('{}');
  };
  expect(await send(get())).toMatch(/^HTTP\/1\.1 50[234] /);
});

test('each cookie keeps a line of its own, and other repeated headers are joined', async () => {
  const cookies = ['a=1; Expires=Wed, 21 Oct 2026 07:28:00 GMT', 'b=2; HttpOnly'];
  respond = (response) => response.setHeader('set-cookie', cookies).setHeader('vary', ['accept', 'prefer']).end();
  const lines = (await send(get())).split('\r\n').filter((line) => /^(set-cookie|vary):/.test(line));
  expect(lines).toEqual([...cookies.map((cookie) => `set-cookie: ${cookie}`), 'vary: accept, prefer']);
});

test("what is meant for the service's own connection stays there, and a 204 has no length", async () => {
  respond = (response) => response.writeHead(204, { connection: 'x-hop', 'x-hop': '1', 'content-length': '0' }).end();
  expect(await send(get())).toMatch(/^HTTP\/1\.1 204 (?!.*(x-hop|content-length))/is);
});
