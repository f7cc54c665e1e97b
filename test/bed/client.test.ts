import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, expect, test } from '@jest/globals';
import { waitUntil } from '../harness/wait-until.ts';
import { Client } from './client.ts';
import { startLoad } from './load.ts';

const keys: unknown[] = [];
/** Answers the attempts of a key with the statuses that the path lists, and then with 503. */
const server = createServer(({ url = '', headers: { 'idempotency-key': key } }, response) => {
  keys.push(key);
  response.writeHead(Number(url.split('/')[keys.filter((each) => each === key).length] ?? 503)).end();
});
await once(server.listen(0, '127.0.0.1'), 'listening');
afterAll(() => server.close().closeAllConnections());

const origin = () => `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

test.each([
  ['/503/429/202', {}, { retried: [503, 429], failures: [] }],
  ['/503/500/202', {}, { retried: [503], failures: [500] }],
  ['/503/202', { retryForMs: 0 }, { retried: [], failures: [503] }],
])('the answers %s to one key, with %j, are recorded as %j', async (path, options, expected) => {
  const client = new Client({ origin, token: '', pauseMs: 0, ...options });
  await client.send(path, {}).finally(() => client.close());
  const [retried, failures] = [client.retried, client.failures].map((all) => all.map(({ status }) => status));
  expect({ retried, failures }).toEqual(expected);
});

test('a load keeps so many visits in flight, and fails when its client gives up', async () => {
  const client = new Client({ origin, token: '', pauseMs: 0 });
  const stopLoad = startLoad({ inFlight: 3 }, (number) => client.call(number < 5 ? '/200' : '/503', {}));
  await waitUntil('the last visits are stuck', () => client.requests >= 8 && client.retried.length > 20);
  await client.close();
  await expect(stopLoad()).rejects.toThrow('POST /503');
  expect(client.requests).toBe(8);
});
