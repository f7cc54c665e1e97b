import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from '@jest/globals';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { ReadLoad } from './read-load.ts';

test('each read is sent once, and those that fail are counted by path and cause', async () => {
  const asked: Record<string, number> = {};
  const server = createServer(({ url = '', socket }, response) => {
    asked[url] = (asked[url] ?? 0) + 1;
    if (url === '/breaks') socket.destroy();
    else response.writeHead(url === '/refused' ? 503 : 200).end();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const load = new ReadLoad({
    origin: () => `http://127.0.0.1:${port}`,
    token: () => Promise.resolve('t'),
    paths: ['/works', '/refused', '/breaks'],
    perSecond: 200,
  });
  load.start();
  await waitUntil('some reads', () => load.counts.sent >= 9);
  await load.stop();
  server.close();
  const { sent, failed } = load.counts;
  expect(Object.values(asked).reduce((sum, each) => sum + each)).toBe(sent);
  expect(failed).toEqual({ 'GET /refused: 503': asked['/refused'], 'GET /breaks: UND_ERR_SOCKET': asked['/breaks'] });
});
