import { createServer, type AddressInfo, type Socket } from 'node:net';
import { afterEach, expect, jest, test } from '@jest/globals';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { listen, type ListeningServer } from '@tradewind/chassis/http/express/listen.ts';
import { withHealth } from '@tradewind/chassis/http/health.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { Registry } from 'prom-client';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { httpClientConformance } from '@tradewind/chassis/http/client.conformance.ts';
import { isActive } from '../eligible.ts';
import type { ServicesClient } from '../services-client.ts';
import { openServicesClient } from './services-client.ts';

jest.setTimeout(180_000);

const logger = systemLogger({ level: 'silent' });
const closing: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
});

/** A clock whose timers never fire, so that a late answer causes neither a hedged request nor an ejection. */
const stoppedClock: Clock = {
  now: () => clock.now(),
  elapsed: () => 0,
  after: () => () => undefined,
  sleep: (_ms, signal) => clock.sleep(3_600_000, signal),
};

/** Starts a replica that answers with its name, once `ready` lets it. */
async function replica(
  name: string,
  { port = 0, ready }: { port?: number; ready?: (path: string) => Promise<unknown> } = {},
): Promise<ListeningServer> {
  const handler = async ({ path }: { path: string }) => {
    await ready?.(path);
    return { status: 200, headers: {}, body: name };
  };
  const server = await listen(handler, { port, clock, graceMs: 50 });
  closing.push(() => server.stop());
  return server;
}

function open(
  servers: Pick<ListeningServer, 'url'>[],
  more: { clock?: Clock; metrics?: Registry } = {},
): ServicesClient {
  const endpoints = servers.map(({ url }) => ({ origin: url }));
  const client = openServicesClient({
    endpointsOf: (name) => (name === 'shop' ? endpoints : undefined),
    clock,
    random,
    logger,
    ...more,
  });
  closing.push(() => client.close());
  return client;
}

const ask = async (client: ServicesClient, more = {}): Promise<string> => {
  const request = { service: 'shop', method: 'GET', path: '/', headers: {}, deadline: clock.now() + 120_000 };
  return (await client.send({ ...request, ...more })).body.toString();
};

httpClientConformance('services client', async (shop) => {
  const server = await listen(shop, { port: 0, clock, graceMs: 50 });
  const http = openServicesClient({
    endpointsOf: (name) => (name === 'shop' ? [{ origin: server.url }] : undefined),
    clock,
    random,
    logger,
  });
  return { http, close: () => http.close().then(() => server.stop()) };
});

test('replicas take turns, and metrics tell the share of each', async () => {
  const metrics = new Registry();
  const client = open(await Promise.all(['a', 'b'].map((name) => replica(name))), { clock: stoppedClock, metrics });
  const answers = [];
  for (let at = 0; at < 4; at += 1) answers.push(await ask(client));
  expect(answers).toEqual(['a', 'b', 'a', 'b']);
  const text = await metrics.metrics();
  expect(text.match(/^balancer_requests_total\{.*\} 2$/gm)).toHaveLength(2);
  expect(text.match(/^balancer_last_request_timestamp_seconds\{.*\} [\d.]+$/gm)).toHaveLength(2);
  expect(text.match(/^balancer_endpoint_active\{.*\} 1$/gm)).toHaveLength(2);
});

test('many requests that last leave room for others at the same replica', async () => {
  const end = Promise.withResolvers<void>();
  const client = open([await replica('a', { ready: (path) => (path === '/long' ? end.promise : Promise.resolve()) })]);
  const long = Array.from({ length: 200 }, () => ask(client, { path: '/long', method: 'POST' }));
  expect(await ask(client)).toBe('a');
  end.resolve();
  await Promise.all(long);
});

test('a replica that is gone costs no request, whatever its method, and is asked no more until it is back', async () => {
  const [gone, there] = (await Promise.all(['gone', 'there'].map((name) => replica(name)))) as [
    ListeningServer,
    ListeningServer,
  ];
  const client = open([gone, there]);
  await gone.stop();
  for (let at = 0; at < 10; at += 1) expect(await ask(client, { method: 'POST', body: '{}' })).toBe('there');
  expect(client.endpoints()['shop']?.[0]).toMatchObject({
    requests: 1,
    health: { status: 'ejected', cause: 'unreachable' },
  });
  await replica('back', { port: gone.port });
  await waitUntil('the new one gets requests', async () => (await ask(client)) === 'back');
});

/** Starts a server that accepts connections, and calls `onData` for each that sends something. */
async function misbehaving(onData: (socket: Socket) => void): Promise<{ url: string }> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket.on('error', () => undefined).once('data', () => onData(socket)));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  closing.push(async () => {
    for (const socket of sockets) socket.destroy();
    await new Promise((resolve) => server.close(resolve));
  });
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

test('a request whose connection breaks is sent to another replica only where it has no second effect', async () => {
  const [breaks, works] = [await misbehaving((socket) => socket.destroy()), await replica('works')];
  const first = (): ServicesClient => open([breaks, works]);
  await expect(ask(first(), { method: 'POST', body: '{}' })).rejects.toMatchObject({ code: 'http-interrupted' });
  expect(await ask(first())).toBe('works');
  expect(await ask(first(), { method: 'POST', body: '{}', repeatable: true })).toBe('works');
});

test('what waits at a replica that hangs is answered by another as soon as that is noticed', async () => {
  const client = open([await misbehaving(() => undefined), await replica('works')]);
  const answers = await Promise.all(Array.from({ length: 20 }, () => ask(client)));
  expect(new Set(answers)).toEqual(new Set(['works']));
  await waitUntil('it is out', () => !isActive(client.endpoints()['shop']![0]!));
});

test('a replica is probed while requests have all connections to it in use', async () => {
  let [probes, arrived] = [0, 0];
  const ready = async (path: string): Promise<void> => {
    if (path === '/') arrived += 1;
    else probes += 1;
    if (path === '/') await waitUntil('probes that come meanwhile', () => arrived > 100 && probes > 4, { everyMs: 20 });
  };
  const client = open([await replica('a', { ready }), await replica('b', { ready })]);
  const answers = Array.from({ length: 150 }, () => ask(client, { method: 'POST' }));
  expect(new Set(await Promise.all(answers))).toEqual(new Set(['a', 'b']));
});

test('with one replica gone, the other may be slow for a while: its answers count', async () => {
  const gone = await replica('gone');
  const slow = clock.sleep(2_000);
  const client = open([gone, await replica('slow', { ready: () => slow })]);
  await gone.stop();
  const answers = await Promise.all(
    Array.from({ length: 20 }, () => ask(client, { method: 'POST', repeatable: true })),
  );
  expect(new Set(answers)).toEqual(new Set(['slow']));
});

test('a single replica that restarts is reached again', async () => {
  const first = await replica('one');
  const client = open([first]);
  expect(await ask(client)).toBe('one');
  await first.stop();
  await expect(ask(client)).rejects.toMatchObject({ code: 'http-unreachable', canRetry: true });
  await replica('two', { port: first.port });
  expect(await ask(client)).toBe('two');
});

/** Starts a replica that says when it is about to stop, as `service-runner` does. */
async function startDrainable(port = 0) {
  const reasons: string[] = [];
  const serve = async () => ({ status: 200, headers: {}, body: '' });
  const server = await listen(withHealth(serve, { unreadyReasons: async () => reasons }), { port, clock });
  closing.push(() => server.stop());
  const drain = () => {
    reasons.push('draining');
    server.drain();
  };
  return { ...server, drain };
}

test('all replicas restart one after the other, and no request fails, not even one that must not be repeated', async () => {
  const replicas = await Promise.all([startDrainable(), startDrainable(), startDrainable()]);
  const client = open(replicas);
  let over = false;
  const failures: unknown[] = [];
  const callers = Array.from({ length: 8 }, () => ({ calls: 0 }));
  const calling = callers.map(async (caller) => {
    for (; !over; caller.calls += 1)
      await ask(client, { method: 'POST', body: '{}' }).catch((error: unknown) => failures.push(error));
  });
  for (const [at, replica] of replicas.entries()) {
    const isServing = () => isActive(client.endpoints()['shop']![at]!);
    await waitUntil('it serves', isServing);
    replica.drain();
    await waitUntil('it has no requests', () => !isServing() && client.endpoints()['shop']![at]!.inFlight === 0);
    await replica.stop();
    await startDrainable(replica.port);
    await waitUntil('it is back', isServing);
    await waitUntil('every caller goes on', () => callers.every(({ calls }) => calls > 4 * (at + 1)));
  }
  over = true;
  await Promise.all(calling);
  expect(failures).toEqual([]);
});
