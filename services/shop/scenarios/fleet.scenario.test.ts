import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { RetryingClient } from '@tradewind/client/client.ts';
import type { TraceView } from '@tradewind/console/traces/store.ts';
import { startFleet, type Fleet } from '@tradewind/run/compose/fleet/fleet.ts';
import { embeddedDatabasesOf } from '@tradewind/run/running-system/databases.ts';
import type { ScrapeTarget } from '@tradewind/run/running-system/scrape-targets.ts';
import { createFolder } from '../../../test/bed/bed.ts';
import { consoleHeaders } from '../../../test/console/headers.ts';
import { testDatabase } from '../../../test/harness/database.ts';
import { serviceNames } from '../../../test/harness/shop-processes.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { shop } from '../loaded.ts';

jest.setTimeout(120_000);

let fleet: Fleet;
let client: RetryingClient;
let folder: string;
let drops: (() => Promise<void>)[];
const said: string[] = [];

/** The requests that the fake collector received, with path, type and body. */
const exported: { how: string; body: Buffer }[] = [];
const collector = createServer((request, response) => {
  const how = `${request.url} ${request.headers['content-type']}`;
  void buffer(request)
    .then((body) => exported.push({ how, body }))
    .catch(() => undefined) // A request breaks off when its process is killed.
    .finally(() => response.end());
});

beforeAll(async () => {
  folder = createFolder('test');
  const made = await Promise.all(embeddedDatabasesOf(shop).map(async (name) => ({ name, ...(await testDatabase()) })));
  drops = made.map(({ drop }) => drop);
  const databases = Object.fromEntries(made.map(({ name, url }) => [name, url]));
  await once(collector.listen(0, '127.0.0.1'), 'listening');
  fleet = await startFleet({
    system: shop,
    servers: { type: 'postgres', url: (name) => databases[name] ?? '' },
    reach: { topology: 'embedded', databases },
    folder,
    port: 0,
    logLevel: 'warn',
    env: {
      OTEL_TRACES_EXPORTER: 'otlp',
      OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: `http://127.0.0.1:${(collector.address() as AddressInfo).port}/spans`,
      OTEL_EXPORTER_OTLP_PROTOCOL: 'http/protobuf',
      OTEL_BSP_SCHEDULE_DELAY: '200',
      OTEL_SERVICE_NAME: 'all-alike',
      KEEP_ALIVE_TIMEOUT_MS: '620000',
      IDEMPOTENCY_KEYS_KEPT: '7d',
    },
    say: (line) => said.push(line),
  });
  const token = fleet.token({ operator: 'tester' });
  client = new RetryingClient({ origin: () => fleet.origin, token: () => token, retryWindowMs: 30_000 });
});
afterAll(async () => {
  await client.close();
  await fleet.stop();
  collector.close();
  await Promise.all(drops.map((drop) => drop()));
  rmSync(folder, { recursive: true });
});

const post = async (target: string, body: object) => {
  const reply = await client.send({ method: 'POST', path: target, key: randomUUID(), body });
  if (reply.status >= 300) throw new Error(`${target} answered ${reply.status}: ${JSON.stringify(reply.body)}`);
};
const named = (name: string) => fleet.services.find((each) => each.name === name)!;

/** Waits for a ledger verdict with nothing in flight, or returns the last one there was time for. */
async function settled(acknowledged: Set<string>) {
  for (let attempt = 1; ; attempt += 1) {
    const verdict = await fleet.checkLedger(() => acknowledged);
    if (!verdict.holds || verdict.inFlight === 0 || attempt === 60) return verdict;
    await sleep(250);
  }
}

test('each service is a process of its own; one that is killed amid orders comes again, and nothing is lost', async () => {
  const pids = fleet.services.map(({ pid }) => pid);
  expect(new Set([process.pid, ...pids]).size).toBe(serviceNames.length + 1);
  await post('/customers', { customerId: 'c-1', name: 'Ada', creditLimit: { amount: 1_000_000, currency: 'EUR' } });
  await post('/products', { productId: 'p-1', name: 'Lantern', price: { amount: 100, currency: 'EUR' } });
  await post('/products/p-1/stock', { quantity: 1_000 });
  const ids = Array.from({ length: 40 }, (_, at) => `o-${at}`);
  await Promise.all(
    ids.map(async (orderId, at) => {
      if (at === 20) expect([named('inventory').kill(), named('orders').kill()]).toEqual([true, true]);
      await post('/orders', {
        orderId,
        customerId: 'c-1',
        paymentMethod: 'card-ok',
        lines: [{ productId: 'p-1', quantity: 1 }],
      });
    }),
  );
  const { holds, inFlight, invariants } = await settled(new Set(ids));
  expect({ holds, inFlight, broken: invariants.filter((each) => !each.holds) }).toEqual({
    holds: true,
    inFlight: 0,
    broken: [],
  });
  expect([named('inventory').restarts, named('orders').restarts, named('payments').restarts]).toEqual([1, 1, 0]);
  expect(said).toContain('orders ended (SIGKILL): starting it again in 250 ms');
  expect(await fleet.status()).toMatchObject({
    counts: { orders: { confirmed: 40 } },
    brokers: { log: 'postgres', tasks: 'postgres' },
  });
});

test("the gateway's origin shows console and documents; each process tells its own figures", async () => {
  const get = async (url: string) => (await fetch(url, { headers: consoleHeaders(fleet) })).text();
  expect((await fetch(`${fleet.origin}/console/api/session`)).status).toBe(401);
  expect(await get(`${fleet.origin}/console/api/session`)).toContain('"token"');
  expect(await get(fleet.origin)).toContain('<title>');
  expect(await get(`${fleet.origin}/docs`)).toContain('swagger');
  expect(await get(`${named('orders').admin}/metrics`)).toMatch(/process_cpu_seconds_total[^]*outbox_rows/);
  expect(JSON.parse(await get(`${named('orders').admin}/health/ready`))).toEqual({
    status: 'ready',
    load: { inFlight: 0, limit: expect.any(Number) },
  });
});

test('Prometheus is told where each process has its metrics', async () => {
  const listed = JSON.parse(readFileSync(path.join(folder, 'scrape-targets.json'), 'utf8')) as ScrapeTarget[];
  expect(listed.map(({ labels }) => labels)).toEqual(
    [...serviceNames, 'console'].map((name) => ({ service: name, instance: name })),
  );
  const pages = await Promise.all(
    listed.map(async ({ targets }) => (await fetch(`http://${targets[0]}/metrics`)).text()),
  );
  expect(pages.pop()).toContain('\ntradewind_ledger_verdict_timestamp_seconds{');
  for (const page of pages) expect(page).toContain('\nservice_active 1\n');
});

test('each process sends its part of a trace to the console', async () => {
  const body = { customerId: 'c-1', paymentMethod: 'card-ok', lines: [{ productId: 'p-1', quantity: 1 }] };
  const headers = {
    authorization: `Bearer ${await fleet.token({ operator: 'tester' })}`,
    'content-type': 'application/json',
    'idempotency-key': randomUUID(),
    traceparent: '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-03',
  };
  const answer = await fetch(`${fleet.origin}/orders`, { method: 'POST', headers, body: JSON.stringify(body) });
  const { orderId } = (await answer.json()) as { orderId: string };
  const services = async (): Promise<string[]> => {
    const { spans } = (await (
      await fetch(`${fleet.origin}/console/api/traces/${orderId}`, { headers: consoleHeaders(fleet) })
    ).json()) as TraceView;
    return [...new Set(spans.map(({ service }) => service))].sort();
  };
  await waitUntil('all seven have sent theirs', async () => (await services()).length === serviceNames.length);
  expect(await services()).toEqual([...serviceNames].sort());
});

test("a collector gets every trace, as OpenTelemetry's variables say", async () => {
  const answers = await Promise.all(Array.from({ length: 40 }, () => fetch(`${fleet.origin}/products`)));
  const traceIds = answers.map(({ headers }) => Buffer.from(headers.get('traceparent')!.slice(3, 35), 'hex'));
  await waitUntil('the collector has all', async () =>
    traceIds.every((id) => exported.some(({ body }) => body.includes(id))),
  );
  expect(new Set(exported.map(({ how }) => how))).toEqual(new Set(['/spans application/x-protobuf']));
});

test('the gateway keeps idle connections, and services keep keys, for as long as the settings say', async () => {
  const answer = await fetch(`${fleet.origin}/openapi.json`);
  expect(answer.headers.get('keep-alive')).toBe('timeout=620');
  expect(new Set((await answer.text()).match(/For \w+, the same request/g))).toEqual(
    new Set(['For 7d, the same request']),
  );
});

test("whoever finds a service's own port is nobody there", async () => {
  const answer = await fetch(`${named('orders').url}/sagas/saga`, { headers: { 'x-caller': 'operator:eve' } });
  expect([answer.status, await answer.json()]).toEqual([401, expect.objectContaining({ code: 'token-missing' })]);
  expect((await client.send({ method: 'GET', path: '/sagas/saga' })).status).toBe(200);
});

test('a service that is stopped stays away, and drains: it ends by itself', async () => {
  const service = named('notifications');
  await service.stop();
  expect([service.pid, await service.isReady()]).toEqual([undefined, false]);
  service.start();
  await service.waitUntilReady(20_000);
  expect(service.restarts).toBe(0);
  expect(path.dirname(service.log)).toBe(path.join(folder, 'logs'));
});
