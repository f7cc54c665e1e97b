import { once } from 'node:events';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, test } from '@jest/globals';
import { systemClock } from '../../system/clock.ts';
import type { Handler } from '../raw.ts';
import { listen, type ListenOptions } from './listen.ts';

const options: ListenOptions = { port: 0, clock: systemClock };

test('stop finishes requests in flight, closes idle connections and refuses new ones', async () => {
  let release: () => void = () => undefined;
  let arrived: () => void = () => undefined;
  const inHand = new Promise<void>((resolve) => {
    arrived = resolve;
  });
  const slow: Handler = async ({ path }) => {
    if (path === '/slow')
      await new Promise<void>((resolve) => {
        release = resolve;
        arrived();
      });
    return { status: 200, headers: {}, body: 'done' };
  };
  const server = await listen(slow, options);
  expect(await (await fetch(server.url)).text()).toBe('done');
  const answer = fetch(`${server.url}/slow`);
  await inHand;
  const stopped = server.stop();
  await expect(fetch(server.url)).rejects.toThrow();
  release();
  expect(await (await answer).text()).toBe('done');
  expect((await answer).headers.get('connection')).toBe('close');
  await stopped;
});

test('a stop after draining answers the connections that Node has not accepted yet', async () => {
  const clock = { ...systemClock, elapsed: () => 0 };
  const server = await listen(async () => ({ status: 200, headers: {}, body: '' }), { ...options, clock });
  server.drain();
  const sockets = Array.from({ length: 20 }, () => connect(server.port, '127.0.0.1'));
  const answers = sockets.map((socket) => text(socket).then((all) => all.split('\r')[0], String));
  for (const socket of sockets) socket.write('GET / HTTP/1.1\r\nhost: a\r\n\r\n');
  await Promise.all(sockets.map((socket) => once(socket, 'connect')));
  await server.stop();
  expect(await Promise.all(answers)).toEqual(sockets.map(() => 'HTTP/1.1 200 OK'));
});

test('a stop after draining answers a connection whose request is still on its way', async () => {
  const clock = { ...systemClock, elapsed: () => 0 };
  const server = await listen(async () => ({ status: 200, headers: {}, body: '' }), { ...options, clock });
  server.drain();
  const socket = connect(server.port, '127.0.0.1');
  const answer = text(socket).then((all) => all.split('\r')[0], String);
  await once(socket, 'connect');
  const stopped = server.stop();
  setTimeout(() => socket.write('GET / HTTP/1.1\r\nhost: a\r\n\r\n'), 30);
  expect(await answer).toBe('HTTP/1.1 200 OK');
  await stopped;
});

test('a connection that stays silent does not hold up a stop after draining', async () => {
  const server = await listen(() => new Promise(() => undefined), { ...options, graceMs: 60_000 });
  server.drain();
  const socket = connect(server.port, '127.0.0.1');
  const answer = text(socket);
  await once(socket, 'connect');
  await server.stop();
  expect(await answer).toBe('');
});

test('stop waits for the response of a mounted page, and not for its connection', async () => {
  const page = Promise.withResolvers<void>();
  const arrived = Promise.withResolvers<void>();
  const server = await listen(() => Promise.resolve({ status: 404, headers: {}, body: '' }), {
    ...options,
    graceMs: 60_000,
    mounts: (app) => {
      app.get('/page', async (_, response) => {
        response.write('begun, ');
        arrived.resolve();
        await page.promise;
        response.end('done');
      });
    },
  });
  const answer = fetch(`${server.url}/page`);
  await arrived.promise;
  const stopped = server.stop();
  page.resolve();
  expect(await (await answer).text()).toBe('begun, done');
  await stopped;
});

test('a request that hangs is cut off after the grace period', async () => {
  const arrived = Promise.withResolvers<void>();
  const server = await listen(() => new Promise(() => arrived.resolve()), { ...options, graceMs: 30 });
  const answer = fetch(server.url);
  await arrived.promise;
  await server.stop();
  await expect(answer).rejects.toThrow();
});
