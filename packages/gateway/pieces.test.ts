import { once } from 'node:events';
import { createServer, request as ask, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { listen, type ListeningServer } from '@tradewind/chassis/http/express/listen.ts';
import { withHealth } from '@tradewind/chassis/http/health.ts';
import { createUndiciHttpClient } from '@tradewind/chassis/http/undici/client.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { sampleManifest } from './conformance/sample-manifest.ts';
import { gateway } from './service.ts';

/** The handler of the service behind the gateway, which each test sets. */
let answer: (request: IncomingMessage, response: ServerResponse) => void;
const service = createServer((request, response) =>
  request.url === '/health/ready' ? response.end() : answer(request, response),
);
const http = createUndiciHttpClient({
  resolve: () => `http://127.0.0.1:${(service.address() as AddressInfo).port}`,
  clock,
  connectTimeoutMs: 120_000,
});
const metrics = new Registry();
let front: ListeningServer;
let gone = 0;
let finished = 0;

beforeAll(async () => {
  await once(service.listen(0, '127.0.0.1'), 'listening');
  const runtime = { clock, random, logger: pino({ level: 'silent' }), metrics };
  const tokens = { verify: () => Promise.resolve({ role: 'customer' as const, customerId: 'c-1' }) };
  const proxy = gateway({ ...sampleManifest, services: [{ name: 'orders' }] }, { http, tokens }, runtime, {
    timeoutMs: 120_000,
  });
  front = await listen(withHealth(proxy.handler, proxy), { port: 0, clock });
});
beforeEach(() => {
  [gone, finished] = [0, 0];
});
afterAll(async () => {
  await front.stop();
  await http.close();
  service.closeAllConnections();
  await once(service.close(), 'close');
});

const send = (method: string, path: string, headers = {}) =>
  ask({ port: front.port, host: '127.0.0.1', method, path, headers: { authorization: 'Bearer t', ...headers } });
const load = async () =>
  ((await (await fetch(`${front.url}/health/ready`)).json()) as { load: { inFlight: number; limit: number } }).load;

test('events pass as they come, and the service learns that the client has left', async () => {
  const left = Promise.withResolvers<void>();
  answer = (_, response) => {
    response.writeHead(200, { 'content-type': 'text/event-stream' }).write('data: 1\n\n');
    response.once('close', left.resolve);
  };
  const sent = send('GET', '/orders').on('error', () => undefined);
  const [response] = (await once(sent.end(), 'response')) as [IncomingMessage];
  expect(
    String(
      (
        await once(
          response.on('error', () => undefined),
          'data',
        )
      )[0],
    ),
  ).toBe('data: 1\n\n');
  expect(await load()).toEqual({ inFlight: 1, limit: 1_000 });
  sent.destroy();
  await left.promise;
});

test('a large answer that breaks off does not end as if it were whole', async () => {
  answer = (_, response) => {
    response.writeHead(200, { 'transfer-encoding': 'chunked' });
    response.write(Buffer.alloc(1024 * 1024), () => response.destroy());
  };
  const [response] = (await once(send('GET', '/orders').end(), 'response')) as [IncomingMessage];
  await expect(buffer(response)).rejects.toThrow('aborted');
});

test('a client that leaves aborts a read, but not a write', async () => {
  const arrived: (() => void)[] = [];
  answer = (incoming, response) => {
    response.once('close', () => (response.writableFinished ? (finished += 1) : (gone += 1)));
    arrived.shift()?.();
    if (incoming.method === 'POST') setTimeout(() => response.end('{}'), 50);
  };
  for (const method of ['GET', 'POST']) {
    const there = new Promise<void>((resolve) => arrived.push(resolve));
    const sent = send(method, '/orders').on('error', () => undefined);
    sent.end();
    await there;
    sent.destroy();
  }
  while (gone + finished < 2) await clock.sleep(2);
  expect({ gone, finished }).toEqual({ gone: 1, finished: 1 });
});

test('after many aborts nothing is left: no request in flight, here or at the service', async () => {
  let open = 0;
  answer = (_, response) => {
    open += 1;
    response.once('close', () => (open -= 1));
    if (open % 2) response.write(Buffer.alloc(400 * 1024));
  };
  for (let round = 0; round < 10; round += 1) {
    const sent = Array.from({ length: 50 }, () => send('GET', '/orders').on('error', () => undefined));
    for (const each of sent) each.end();
    // After this pause, some requests have a response, some are waiting, and some have not arrived.
    await clock.sleep(5 * random.next());
    for (const each of sent) each.destroy();
  }
  while (open > 0 || (await load()).inFlight > 0) await clock.sleep(2);
  answer = (_, response) => void response.end('{}');
  expect((await fetch(`${front.url}/orders`, { headers: { authorization: 'Bearer t' } })).status).toBe(200);
});

test('an event stream that ends with 204 gives its place back', async () => {
  answer = (_, response) => void response.writeHead(204, { 'content-type': 'text/event-stream' }).end();
  const [response] = (await once(send('GET', '/orders').end(), 'response')) as [IncomingMessage];
  expect(response.statusCode).toBe(204);
  await waitUntil('no request is in flight', async () => (await load()).inFlight === 0, { everyMs: 10 });
});

test('HEAD of an answer in chunks tells no length', async () => {
  answer = (_, response) => {
    response.write('{}');
    response.end();
  };
  const [response] = (await once(send('HEAD', '/orders').end(), 'response')) as [IncomingMessage];
  expect(response.headers['content-length']).toBeUndefined();
});
