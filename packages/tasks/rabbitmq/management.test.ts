import { afterEach, expect, test } from '@jest/globals';
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { ManagementApi } from './management.ts';
import { parseServerUrl } from './server.ts';

let server: Server;
let requests: number;
afterEach(() => void server.close());

/** Starts a server that closes the connection in place of an answer to the requests with these numbers. */
async function openApi(hangsUpOn: number[]): Promise<ManagementApi> {
  requests = 0;
  server = createServer(({ socket }, response) => {
    if (hangsUpOn.includes((requests += 1))) socket.destroy();
    else response.end(JSON.stringify({ message_stats: { ack: 7 } }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return new ManagementApi(`http://127.0.0.1:${port}`, parseServerUrl('amqp://user:secret@127.0.0.1'), 5_000);
}

test('a request is sent again if the server closes the idle connection that it has taken', async () => {
  const api = await openApi([2]);
  expect([await api.countHandled('mail'), await api.countHandled('mail'), requests]).toEqual([7, 7, 3]);
});

test('a request fails if the server closes a new connection too', async () => {
  const api = await openApi([2, 3]);
  await api.countHandled('mail');
  await expect(api.countHandled('mail')).rejects.toMatchObject({ code: 'tasks-unavailable' });
  expect(requests).toBe(3);
});
