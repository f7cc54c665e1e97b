import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { waitUntil } from '../../../../test/harness/wait-until.ts';
import { systemClock as clock } from '../../system/clock.ts';
import { createUndiciHttpClient } from './client.ts';

const MEGABYTE = Buffer.alloc(1024 * 1024, 'x');
const http = createUndiciHttpClient({ resolve: () => `http://127.0.0.1:${port}`, clock });
let port = 0;
let sent = 0;
const answers: Record<string, (response: ServerResponse) => void> = {
  '/small': (response) => void response.end(MEGABYTE.subarray(0, 200 * 1024)),
  '/large': (response) => void response.end(MEGABYTE),
  '/events': (response) => void response.writeHead(200, { 'content-type': 'text/event-stream' }).write('data: 1\n\n'),
  '/last': (response) => void response.writeHead(200, { connection: 'close' }).end(),
  '/ends-by-close': ({ socket }) => void socket?.end('HTTP/1.0 200 OK\r\n\r\nall'),
  '/then-gone': ({ socket }) => void socket?.end('HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n'),
  '/small-breaks': (response) => {
    response.writeHead(200, { 'content-length': '1000' }).write('half', () => response.destroy());
  },
  '/large-breaks': (response) => {
    response.writeHead(200, { 'content-length': String(2 * MEGABYTE.length) });
    response.write(MEGABYTE, () => response.destroy());
  },
  '/endless': (response) => {
    const more = (): void => {
      while (!response.destroyed) {
        sent += MEGABYTE.length;
        if (!response.write(MEGABYTE)) return void response.once('drain', more);
      }
    };
    more();
  },
};
const server = createServer((request, response) => answers[request.url ?? '']?.(response));

beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  ({ port } = server.address() as AddressInfo);
});
afterAll(async () => {
  await http.close();
  server.closeAllConnections();
  await once(server.close(), 'close');
});

const get = (path: string, acceptsRest = true) =>
  http.send({ service: 's', method: 'GET', path, headers: {}, deadline: clock.now() + 120_000, acceptsRest });

test('an answer of up to 256 KB is whole, a larger one has a rest, unless the request does not take it', async () => {
  expect(await get('/small')).toMatchObject({ body: { length: 200 * 1024 } });
  const { body, rest } = await get('/large');
  expect(body.length).toBeGreaterThan(256 * 1024);
  expect(Buffer.concat([body, await buffer(rest!)]).equals(MEGABYTE)).toBe(true);
  expect((await get('/large', false)).body.length).toBe(MEGABYTE.length);
});

test('an event stream is there with its first byte; destroying it closes its connection', async () => {
  const { rest } = await get('/events');
  expect(String((await once(rest!, 'data'))[0])).toBe('data: 1\n\n');
  const connections = () => new Promise<number>((resolve) => server.getConnections((_, count) => resolve(count)));
  const before = await connections();
  rest!.destroy();
  while ((await connections()) >= before) await clock.sleep(2);
});

test('a small answer that breaks off is an error, so that it can be asked for again; a large one breaks its rest', async () => {
  await expect(get('/small-breaks')).rejects.toMatchObject({ code: 'http-interrupted' });
  const { rest } = await get('/large-breaks');
  await expect(buffer(rest!)).rejects.toThrow();
});

test('nothing is read ahead of whoever reads slowly', async () => {
  const { rest } = await get('/endless');
  let before = -1;
  while (before !== sent) {
    before = sent;
    await clock.sleep(50);
  }
  expect(sent).toBeLessThan(50 * MEGABYTE.length); // The bound is what the sockets' buffers can hold.
  rest!.destroy();
});

test('a server that closes an idle connection has hung up; one that closes as it announced has not', async () => {
  const hangUps: string[] = [];
  const watching = createUndiciHttpClient({ clock, onHangUp: (origin) => hangUps.push(origin) });
  const service = `http://127.0.0.1:${port}`;
  const ask = (path: string) =>
    watching.send({ service, method: 'GET', path, headers: {}, deadline: clock.now() + 120_000 });
  await ask('/last');
  await ask('/ends-by-close');
  await ask('/last');
  expect(hangUps).toEqual([]);
  await ask('/then-gone');
  await waitUntil('the client has noticed', () => hangUps.length > 0);
  expect(hangUps).toEqual([service]);
  await watching.close();
});
