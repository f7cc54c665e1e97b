import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { RetryingClient } from '@tradewind/client/client.ts';
import type { GatewayStatus, ReplicaAction, ReplicaStatus } from '@tradewind/console/status.ts';
import { manifestOf } from '@tradewind/core/systems/runtime/manifest.ts';
import { expectOwnWritesShown } from '../../../test/harness/own-writes.ts';
import { runTradewind } from '../../../test/harness/run-tradewind.ts';
import { RunningPlatform } from '../../../test/harness/running-platform.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { shop } from '../loaded.ts';

jest.setTimeout(180_000);

let running: RunningPlatform;
beforeAll(async () => {
  running = await RunningPlatform.start({ orders: 3, 'order-history': 3, gateway: 2 });
});
afterAll(() => running.stop());

const replicas = async (): Promise<ReplicaStatus[]> =>
  ((await running.platform.replicas?.())?.services ?? [])
    .filter(({ service }) => ['orders', 'order-history'].includes(service))
    .flatMap((each) => each.replicas);
const find = async (name: string): Promise<ReplicaStatus | undefined> =>
  (await replicas()).find((each) => each.name === name);

async function control(name: string, action: ReplicaAction, headers = {}): Promise<number> {
  return (await running.request('POST', `/console/api/replicas/${name}/${action}`, { headers })).status;
}

test('the command line tells how each process is, and changes what all replicas of a service log', async () => {
  const tradewind = (...args: string[]) => runTradewind(running.platform.folder, args);
  const { out } = await tradewind('status', '--json');
  const { processes } = JSON.parse(out) as { processes: { process: string; active: boolean; missing: object[] }[] };
  expect(processes).toHaveLength(12);
  expect(processes.filter(({ active }) => !active)).toEqual([
    expect.objectContaining({ service: 'gateway', missing: [{ reason: 'standby', since: expect.any(String) }] }),
  ]);
  expect(
    (await tradewind('log-level', 'debug', '--service', 'orders')).out.match(/^orders\S* +orders +debug/gm),
  ).toEqual([
    expect.stringMatching(/^orders /),
    expect.stringMatching(/^orders-2 /),
    expect.stringMatching(/^orders-3 /),
  ]);
  expect((await tradewind('log-level', 'usual')).out).not.toContain('debug');
});

test('the Location of an order shows each write at once, whichever replicas answer', () =>
  expectOwnWritesShown(running));

test('replicas share the requests; one is killed and one hangs, and no request fails', async () => {
  const { customerId, productIds } = await running.createShop({ stock: 10_000 });
  const lines = [{ productId: productIds[0] ?? '', quantity: 1 }];
  const statuses: number[] = [];
  let over = false;
  const clients = Array.from({ length: 4 }, async (_, at) => {
    while (!over) {
      const reply = at % 2 ? await running.request('GET', '/orders') : await running.placeOrder({ customerId, lines });
      statuses.push(reply.status);
      await sleep(20);
    }
  });
  const answered = async (more: number): Promise<void> => {
    const goal = statuses.length + more;
    await waitUntil(`${more} more answers`, () => statuses.length >= goal);
  };
  await waitUntil(
    'all six get requests',
    async () => (await replicas()).filter((each) => each.requests > 5).length === 6,
  );
  expect([await control('orders-2', 'kill'), await control('order-history-3', 'hang')]).toEqual([204, 204]);
  await answered(60);
  await waitUntil('the hung one is ejected', async () => (await find('order-history-3'))?.active === false);
  await control('order-history-3', 'revive');
  await control('orders-3', 'fail');
  await waitUntil('the one that answers 500 is ejected', async () => (await find('orders-3'))?.active === false);
  await control('orders-3', 'revive');
  await waitUntil('all get requests again', async () =>
    (await replicas()).every(({ active, condition }) => active && condition === 'running'),
  );
  over = true;
  await Promise.all(clients);
  expect(new Set(statuses)).toEqual(new Set([200, 202]));
  expect(await running.checkLedger()).toMatchObject({ holds: true, inFlight: 0 });
});

test('one gateway serves; when it is killed or hangs the other takes its port, and clients that repeat notice nothing', async () => {
  const gateways = async (): Promise<GatewayStatus[]> => (await running.platform.replicas?.())?.gateways ?? [];
  const serving = async (): Promise<string> => {
    let name: string | undefined;
    await waitUntil('one gateway serves, and the other stands by', async () => {
      const all = await gateways();
      name = all.find(({ serves }) => serves)?.name;
      return name !== undefined && all.every(({ condition }) => condition === 'running');
    });
    return name ?? '';
  };
  const { customerId, productIds } = await running.createShop({ stock: 10_000 });
  const order = { customerId, paymentMethod: 'card-ok', lines: [{ productId: productIds[0], quantity: 1 }] };
  const token = running.token('operator');
  const client = new RetryingClient({
    origin: () => running.platform.origin,
    token: () => token,
    retryWindowMs: 60_000,
  });
  const statuses = new Set<number>();
  let over = false;
  const load = Promise.all(
    Array.from({ length: 4 }, async () => {
      while (!over) {
        const { status, body } = await client.send({ method: 'POST', path: '/orders', key: randomUUID(), body: order });
        statuses.add(status);
        if (status === 202) running.acknowledged.add((body as { orderId: string }).orderId);
        await sleep(10);
      }
    }),
  );
  for (const action of ['kill', 'hang'] as const) {
    const before = await serving();
    await control(before, action).catch(() => undefined); // The gateway may die before it passes the response on.
    await waitUntil('the other one serves', async () =>
      (await gateways()).some(({ name, serves }) => serves && name !== before),
    );
  }
  await serving();
  over = true;
  await load;
  await client.close();
  expect(statuses).toEqual(new Set([202]));
  expect(await running.checkLedger()).toMatchObject({ holds: true, inFlight: 0 });
});

test('a page of another site cannot stop a replica, and nobody one that does not exist', async () => {
  expect(await control('orders-2', 'kill', { origin: 'https://elsewhere.example' })).toBe(403);
  expect(await control(randomUUID(), 'kill')).toBe(404);
  const behindProxy = (site: string) => ({ origin: 'https://shop.example', 'sec-fetch-site': site });
  expect(await control('orders-2', 'revive', behindProxy('same-origin'))).toBe(204);
  expect(await control('orders-2', 'kill', behindProxy('same-site'))).toBe(403);
  expect(await control('orders-2', 'sell' as ReplicaAction)).toBe(404);
  expect(await find('orders-2')).toMatchObject({ condition: 'running' });
});

test('the gateway repeats only writes that a service answers once for each Idempotency-Key', async () => {
  const { body } = await running.request<{ paths: Record<string, Record<string, { responses: object }>> }>(
    'GET',
    '/openapi.json',
  );
  const once = Object.entries(body.paths).flatMap(([path, operations]) =>
    Object.entries(operations)
      .filter(([, operation]) => JSON.stringify(operation).includes('idempotency-key-reused'))
      .map(([method]) => `${method.toUpperCase()} ${path}`),
  );
  expect(once.length).toBeGreaterThan(3);
  expect(
    manifestOf(shop)
      .routes.filter(({ idempotent }) => idempotent)
      .map(({ method, path }) => `${method} ${path}`)
      .sort(),
  ).toEqual(once.sort());
});
