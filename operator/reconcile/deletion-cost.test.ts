import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { Registry } from 'prom-client';
import { json } from 'node:stream/consumers';
import { SmallApiServer } from '../../test/fixtures/small-api-server.js';
import { ApiServer } from '../kubernetes/api-server.ts';
import type { Pod } from '../kubernetes/objects.ts';
import { writeDeletionCosts } from './deletion-cost.ts';

let server: SmallApiServer;
let api: ApiServer;
let written: Record<string, unknown>;
beforeEach(async () => {
  server = new SmallApiServer();
  written = {};
  server.fault = (request, response) => {
    void json(request).then((body) => {
      written[new URL(request.url!, 'http://any').pathname] = body;
      response.end('{}');
    });
    return true;
  };
  api = new ApiServer({ url: await server.start(), clock, metrics: new Registry() });
});
afterEach(async () => {
  await api.close();
  server.stop();
});

const pods = ['busy', 'idle'].map(
  (name) =>
    ({ metadata: { name, namespace: 'shop' }, status: { conditions: [{ type: 'Ready', status: 'True' }] } }) as Pod,
);
const cost = (work: string) => ({
  metadata: { annotations: { 'controller.kubernetes.io/pod-deletion-cost': work } },
});
const write = (pages: Record<string, string>, of: readonly Pod[] = pods) =>
  writeDeletionCosts(
    of,
    { signals: [], failover: { label: 'role', silentForMs: 400 } },
    {
      api,
      readMetrics: ({ metadata: { name } }) => Promise.resolve(pages[name] ?? ''),
    },
  );

test('the pod with the least work in hand is the cheapest to delete', async () => {
  await write({ busy: 'http_requests_in_flight 3\nlog_partitions_assigned 2', idle: 'http_requests_in_flight 0' });
  expect(written).toEqual({
    '/api/v1/namespaces/shop/pods/busy': cost('5'),
    '/api/v1/namespaces/shop/pods/idle': cost('0'),
  });
});

test('nothing is said of pods as long as one of them does not tell', async () => {
  await write({ busy: 'http_requests_in_flight 3', idle: 'something_else 1' });
  expect(written).toEqual({});
});

test('the active pod is the last to go, however little it does', async () => {
  const active = pods.map((pod) =>
    pod.metadata.name === 'idle' ? { ...pod, metadata: { ...pod.metadata, labels: { role: 'active' } } } : pod,
  );
  await write({ busy: 'http_requests_in_flight 3', idle: 'http_requests_in_flight 0' }, active);
  expect(written).toEqual({
    '/api/v1/namespaces/shop/pods/busy': cost('3'),
    '/api/v1/namespaces/shop/pods/idle': cost(String(2 ** 31 - 1)),
  });
});
