import { randomBytes, randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { TraceView } from '@tradewind/console/traces/store.ts';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import { openPortForward, type PortForward } from '@tradewind/kubernetes/kubectl/port-forward.ts';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import { serviceNames } from '../../test/harness/shop-processes.ts';
import { upgrade } from './harness/helm.ts';

const DELIVERED_WITHIN_MS = 60_000;
const REOPENED_WITHIN_MS = 20_000;
const cluster = resolveCluster('kind', process.env);
let page: PortForward;

/** The set-up is quick if the installation already has a collector, as with values-traces.yaml. */
beforeAll(async () => {
  const collector = await kubectl(cluster, ['get', 'deployment', 'collector', '--ignore-not-found', '--output=name']);
  if (collector === '') await upgrade(cluster, ['global.traces.enabled=true']);
  page = await openPortForward(cluster, 'console', 8080);
});
afterAll(() => page.close());

/**
 * Sends a request, and retries if the port-forward breaks off: after an upgrade it may lead to a pod that is about to
 * go.
 */
async function ask<Body>(path: string, init: RequestInit = {}): Promise<Body> {
  const send = async () => {
    const answer = await fetch(`${page.origin}${path}`, init);
    return { ok: answer.ok, status: answer.status, text: await answer.text() };
  };
  for (const end = Date.now() + REOPENED_WITHIN_MS; ; await sleep(250)) {
    const answer = await send().catch((error: unknown) => {
      if (Date.now() > end) throw error;
    });
    if (!answer) continue;
    if (!answer.ok) throw new Error(`${path} answered ${answer.status}: ${answer.text}`);
    return JSON.parse(answer.text || '{}') as Body;
  }
}

/** Sends a POST as the console's page does, with its own token. */
async function post<Body>(path: string, body: object, headers: Record<string, string> = {}): Promise<Body> {
  const { token } = await ask<{ token: string }>('/console/api/session');
  const key = randomUUID();
  return ask<Body>(path, {
    method: 'POST',
    headers: {
      authorization: `Bearer ${token}`,
      'content-type': 'application/json',
      'idempotency-key': key,
      ...headers,
    },
    body: JSON.stringify(body),
  });
}

/** Lists what a trace lacks: services without a span, and parents that are neither present nor the client's own. */
function missingOf({ spans }: TraceView, client: string): string[] {
  const services = new Set(spans.map(({ service }) => service));
  const known = new Set([client, ...spans.map(({ spanId }) => spanId)]);
  return [
    ...serviceNames.filter((name) => !services.has(name)),
    ...spans
      .filter(({ parentId = '' }) => !known.has(parentId))
      .map(({ service, name }) => `parent of ${service} ${name}`),
  ];
}

test('an order through real brokers is one trace with every service, as the collector delivers it to the console', async () => {
  const [customerId, productId, currency] = [randomUUID(), randomUUID(), 'EUR'];
  await post('/customers', { customerId, name: 'Ada', creditLimit: { amount: 10_000, currency } });
  await post('/products', { productId, name: 'Lantern', price: { amount: 1_000, currency } });
  await post(`/products/${productId}/stock`, { quantity: 1 });
  const [traceId, client] = [randomBytes(16).toString('hex'), randomBytes(8).toString('hex')];
  const { orderId } = await post<{ orderId: string }>(
    '/orders',
    { customerId, paymentMethod: 'card-ok', lines: [{ productId, quantity: 1 }] },
    { traceparent: `00-${traceId}-${client}-01` },
  );
  const find = () => ask<TraceView>(`/console/api/traces/${orderId}`);
  let view = await find();
  for (
    const end = Date.now() + DELIVERED_WITHIN_MS;
    missingOf(view, client).length && Date.now() < end;
    view = await find()
  )
    await sleep(500);
  expect(missingOf(view, client)).toEqual([]);
  expect(new Set(view.spans.map((span) => span.traceId))).toEqual(new Set([traceId]));
  expect(view.spans.filter(({ parentId }) => parentId === client)).toEqual([
    expect.objectContaining({ service: 'gateway', name: 'POST /orders' }),
  ]);
});
