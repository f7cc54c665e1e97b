import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { AcceptQueue } from './accept-queue.ts';

test('the queue is backed up while a crowd is accepted, but not by one connection, nor afterwards', async () => {
  const queue = new AcceptQueue();
  const seen: boolean[] = [];
  const server = createServer((socket) => (seen.push(queue.isBackedUp), socket.end())).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const visit = () => once(connect((server.address() as AddressInfo).port, '127.0.0.1').resume(), 'close');
  await visit();
  await Promise.all(Array.from({ length: 20 }, visit));
  await nextTurn();
  await nextTurn();
  expect([seen[0], seen.at(-1), queue.isBackedUp]).toEqual([false, true, false]);
  queue.close();
  server.close();
});
