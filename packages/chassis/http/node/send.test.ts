import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { PassThrough } from 'node:stream';
import { expect, test } from '@jest/globals';
import { sendResponse } from './send.ts';

test('a client that reads nothing of a large answer is cut off, and its source ends', async () => {
  const rest = new PassThrough();
  const server = createServer((_, response) =>
    sendResponse(response, { status: 200, headers: {}, body: '', rest }, false, 100),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1').pause();
  client.write('GET / HTTP/1.1\r\nHost: a\r\n\r\n');
  const closed = once(rest, 'close').catch(() => undefined);
  rest.on('error', () => undefined).write(Buffer.alloc(20 * 1024 * 1024));
  await closed;
  expect(rest.destroyed).toBe(true);
  client.destroy();
  server.close();
});

test("a cookie of the application's middleware stays beside those of the answer", async () => {
  const answer = { status: 200, headers: {}, body: '', cookies: ['ours=1'] };
  const server = createServer((_, response) =>
    sendResponse(response.setHeader('set-cookie', 'theirs=1'), answer, true),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { headers } = await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  expect(headers.getSetCookie()).toEqual(['theirs=1', 'ours=1']);
  server.close();
});
