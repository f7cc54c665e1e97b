import { createServer, type AddressInfo, type Server } from 'node:net';
import { expect, test } from '@jest/globals';
import { systemClock as clock } from '../../system/clock.ts';
import { httpClientConformance } from '../client.conformance.ts';
import { listen } from '../express/listen.ts';
import { createUndiciHttpClient } from './client.ts';

httpClientConformance('undici', async (shop) => {
  const server = await listen(shop, { port: 0, clock, graceMs: 50 });
  const http = createUndiciHttpClient({
    resolve: (service) => (service === 'shop' ? server.url : undefined),
    clock,
    connectTimeoutMs: 120_000,
  });
  return { http, close: () => http.close().then(() => server.stop()) };
});

const request = (deadlineMs: number) => ({
  service: 'shop',
  method: 'POST',
  path: '/',
  headers: {},
  body: 'x',
  deadline: clock.now() + deadlineMs,
});
const listening = (server: Server) =>
  new Promise<number>((resolve) => {
    server.listen(0, '127.0.0.1', () => resolve((server.address() as AddressInfo).port));
  });

test('a port that nothing listens on is http-unreachable, at once', async () => {
  const server = createServer();
  const port = await listening(server);
  await new Promise((resolve) => server.close(resolve));
  const http = createUndiciHttpClient({ resolve: () => `http://127.0.0.1:${port}`, clock });
  await expect(http.send(request(60_000))).rejects.toMatchObject({
    code: 'http-unreachable',
    message: expect.stringContaining('ECONNREFUSED'),
  });
  await http.close();
});

test('a connection that breaks after the request was sent is http-interrupted: the outcome is unknown', async () => {
  const server = createServer((socket) => socket.once('data', () => socket.destroy()));
  const port = await listening(server);
  const http = createUndiciHttpClient({ resolve: () => `http://127.0.0.1:${port}`, clock });
  await expect(http.send(request(60_000))).rejects.toMatchObject({ code: 'http-interrupted' });
  await http.close();
  server.close();
});

test('a request that waits for a connection past its deadline is never sent', async () => {
  const paths: string[] = [];
  let release: () => void = () => undefined;
  const released = new Promise<void>((resolve) => (release = resolve));
  const server = await listen(
    async ({ path }) => {
      paths.push(path);
      if (path === '/first') await released;
      return { status: 200, headers: {}, body: '' };
    },
    { port: 0, clock },
  );
  const http = createUndiciHttpClient({ resolve: () => server.url, clock, connections: 1 });
  const first = http.send({ ...request(60_000), path: '/first' });
  await expect(http.send({ ...request(30), path: '/late' })).rejects.toMatchObject({ code: 'http-timeout' });
  release();
  await first;
  await http.send({ ...request(60_000), path: '/third' });
  expect(paths).toEqual(['/first', '/third']);
  await http.close();
  await server.stop();
});

test('a service that restarts on the same port is reached again', async () => {
  const first = await listen(() => Promise.resolve({ status: 200, headers: {}, body: 'one' }), { port: 0, clock });
  const http = createUndiciHttpClient({ resolve: () => first.url, clock });
  expect((await http.send(request(60_000))).body.toString()).toBe('one');
  await first.stop();
  await expect(http.send(request(60_000))).rejects.toMatchObject({ canRetry: true });
  const second = await listen(() => Promise.resolve({ status: 200, headers: {}, body: 'two' }), {
    port: first.port,
    clock,
  });
  expect((await http.send(request(60_000))).body.toString()).toBe('two');
  await http.close();
  await second.stop();
});
