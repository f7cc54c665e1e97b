import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { Registry } from 'prom-client';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { ApiServer } from './api-server.ts';
import { PODS } from './kinds.ts';
import type { Pod } from './objects.ts';
import { SmallApiServer } from '../../test/fixtures/small-api-server.js';
import { WatchedCollection } from './watched-collection.ts';

let server: SmallApiServer;
let api: ApiServer;
let collection: WatchedCollection<Pod>;
const changed: string[] = [];
beforeEach(async () => {
  server = new SmallApiServer();
  api = new ApiServer({ url: await server.start(), clock, metrics: new Registry() });
  changed.length = 0;
  server.put('first');
  const logger = systemLogger({ level: 'silent' });
  collection = new WatchedCollection({
    api,
    kind: PODS,
    namespace: 'shop',
    clock,
    random,
    logger,
    changed: (name) => changed.push(name),
  });
  await collection.start();
  await waitUntil('a watch', () => server.requests.includes('GET watch'));
});
afterEach(async () => {
  await collection.stop();
  await api.close();
  server.stop();
});

const names = () => collection.values().map(({ metadata: { name } }) => name);

test('it holds what is there, and follows what comes, changes and goes', async () => {
  expect(names()).toEqual(['first']);
  server.put('second');
  server.put('first', { spec: { nodeName: 'worker' } });
  server.remove('second');
  await waitUntil('all changes', () => changed.length === 4);
  expect(changed).toEqual(['first', 'second', 'first', 'second']);
  expect(names()).toEqual(['first']);
  expect(collection.get('first')).toMatchObject({ spec: { nodeName: 'worker' } });
});

test('listed and watched objects alike have dates, and no record of who set which field', async () => {
  const metadata = { managedFields: [{ manager: 'kubectl' }] };
  const expected = { creationTimestamp: new Date('2026-01-01T00:00:00Z'), managedFields: undefined };
  const metadataOf = (name: string) => ({ managedFields: undefined, ...collection.get(name)?.metadata });
  server.put('watched', { metadata });
  await waitUntil('the event', () => names().includes('watched'));
  expect(metadataOf('watched')).toMatchObject(expected);
  server.objects.set('listed', { metadata: { ...server.objects.get('watched').metadata, name: 'listed' } });
  server.fault = (_, response) => {
    server.fault = () => false;
    response.end(`${JSON.stringify({ type: 'ERROR', object: { code: 504 } })}\n`);
    return true;
  };
  server.cut();
  await waitUntil('the list', () => names().includes('listed'));
  expect(metadataOf('listed')).toMatchObject(expected);
});

test('what went while the watch was cut off and its version forgotten is noticed', async () => {
  server.fault = (request, response) => {
    if (!request.url?.includes('watch')) return false;
    server.fault = () => false;
    response.end(`${JSON.stringify({ type: 'ERROR', object: { code: 410, message: 'too old' } })}\n`);
    return true;
  };
  server.objects.delete('first');
  server.put('third');
  server.cut();
  await waitUntil('the new list', () => names().join() === 'third');
  expect(changed).toContain('first');
});

test.each([
  ['500', 500, '{"message":"etcd"}'],
  ['429', 429, '{}'],
  ['401, as with an expired token', 401, '{}'],
  ['garbage', 200, 'no JSON at all\n'],
  ['nothing', 200, ''],
])('a server that answers %s is not asked all the time, and followed again afterwards', async (_, status, body) => {
  const before = server.requests.length;
  server.fault = (_request, response) => {
    response.writeHead(status).end(body);
    return true;
  };
  server.cut();
  await clock.sleep(1_500);
  expect(server.requests.length - before).toBeLessThan(12);
  server.fault = () => false;
  server.put('later');
  await waitUntil('what came later', () => names().includes('later'));
});

test('a server that was restored from a backup, and does not know the version yet, is read anew', async () => {
  server.fault = (request, response) => {
    if (!request.url?.includes('watch')) {
      server.fault = () => false;
      return false;
    }
    response.writeHead(504).end('{"message":"Too large resource version"}');
    return true;
  };
  server.objects.delete('first');
  server.cut();
  await waitUntil('the new list', () => names().length === 0, { withinMs: 3_000 });
});
