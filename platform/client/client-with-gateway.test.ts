import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { decodeCaller } from '@tradewind/chassis/http/caller.ts';
import { listen } from '@tradewind/chassis/http/express/listen.ts';
import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import { createInProcessHttpClient } from '@tradewind/chassis/http/in-process-client.ts';
import type { Service } from '@tradewind/chassis/service.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { createService } from '@tradewind/core/services/runtime/create-service.ts';
import { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import { manifestOf } from '@tradewind/core/systems/runtime/manifest.ts';
import { assembleSystem } from '@tradewind/core/systems/system.ts';
import { gateway } from '@tradewind/gateway/service.ts';
import { partitionForKey } from '@tradewind/log/partition.ts';
import type { Log } from '@tradewind/log/port.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { aggregate, contract, get, id, post, Refusal, route, saga, service, system, view, z } from 'tradewind';
import { createClient, RequestFailed, type ClientOptions } from 'tradewind/client';

const coin = z.object({ jarId: z.string(), holder: id, cents: z.int().default(1) });
const bank = contract('bank', { commands: { Save: coin }, events: { Saved: coin } });
const jar = aggregate(bank, 'jar', {
  id: 'jarId',
  initial: { holder: '', coins: new Set<number>() },
  decide: {
    Save(saved) {
      if (saved.cents === 13) throw new Refusal('coin-unlucky', 'Not this one.');
      return bank.Saved(saved);
    },
  },
  evolve: { Saved: ({ coins }, { holder, cents }) => ({ holder, coins: coins.add(cents) }) },
});
const jars = view('jars', {
  from: [bank],
  row: coin,
  key: 'jarId',
  by: ['holder'],
  on: { Saved: (row, saved) => ({ ...saved, cents: (row?.cents ?? 0) + saved.cents }) },
});
const nap = saga(bank, 'nap', { input: z.object({ napId: id, ms: z.int() }), id: 'napId' }).wait(({ ms }) => `${ms}ms`);
const own = { owner: 'holder' };
const anybody = { roles: [] };
const declared = service(bank, [
  post('/jars/{jarId}/coins', bank.Save, { ...own, takes: 'all', shows: 'all' }),
  get('/jars', jars, { ...own, shows: 'all' }),
  get('/jars/{jarId}', jars, { ...own, shows: 'all' }),
  get('/jars/{jarId}/state', jar, { ...own, shows: 'all' }),
  post('/naps', nap, { ...anybody, shared: true, takes: 'all' }),
  get('/naps/{napId}', nap, { ...anybody, shared: true, shows: 'all' }),
  route('PUT', '/own/naps/{napId}', {
    uses: [nap],
    ...anybody,
    shared: true,
    answers: { 200: z.object({ outcome: z.string().optional() }) },
    write: ({ params }) => ({ start: nap, input: { ...params, ms: 1 } }),
    answer: ({ outcome }) => ({ status: 200, body: { outcome } }),
  }),
  route('GET', '/own/naps/{napId}', {
    uses: [nap],
    ...anybody,
    shared: true,
    answers: { 200: z.object({ hasEnded: z.boolean() }) },
    read: async ({ params }, { use }) => ({
      status: 200,
      body: { hasEnded: (await use(nap).load(params.napId))?.status === 'ended' },
    }),
  }),
  post('/naps/{napId}/cancel', nap.cancel, { ...anybody, shared: true }),
]);
const manifest = manifestOf(assembleSystem(system('savings', { services: [declared] }), [declared]));

const newRuntime = () => ({ clock, random, logger: pino({ level: 'silent' }), metrics: new Registry() });
let running: Service;
let brokers: { close(): Promise<void> }[];
let front: Awaited<ReturnType<typeof openGateway>>;
let sent: { url: string; headers: Headers }[];

/** Makes a log whose consumers are late with the events of the jar `slow`. */
function withDelays(log: Log): Log {
  const subscribe: Log['subscribe'] = (options, handle) =>
    log.subscribe(options, async (batch) => {
      if (batch.some(({ key }) => key === 'slow')) await sleep(200);
      return handle(batch);
    });
  return { ...log, subscribe };
}

async function openGateway() {
  const handler = createServiceHandler(running, newRuntime());
  const ports = {
    http: createInProcessHttpClient(() => handler, clock),
    tokens: { verify: async (token: string) => decodeCaller(token) },
  };
  const door = gateway(manifest, ports, newRuntime());
  const server = await listen(door.handler, { port: 0, clock });
  return {
    url: server.url,
    async stop() {
      door.interruptWaits!();
      await server.stop();
    },
  };
}

beforeEach(async () => {
  const runtime = newRuntime();
  const ports = new SystemMemory().portsOf(declared, runtime);
  running = createService(declared, { ...ports, log: withDelays(ports.log!) }, runtime);
  brokers = [ports.log!, ports.tasks!];
  await running.start();
  front = await openGateway();
  sent = [];
});
afterEach(async () => {
  await front.stop();
  await running.stop();
  await Promise.all(brokers.map((each) => each.close()));
});

/** Sends a request to the gateway that runs now, as a load balancer does. */
function forward(url: string, init: RequestInit): Promise<Response> {
  sent.push({ url, headers: new Headers(init.headers) });
  return fetch(front.url + url, init);
}

const connect = (options: Partial<ClientOptions> = {}) =>
  createClient<typeof declared>({ url: '/', token: 'customer:ada', fetch: forward, ...options });

test('a read shows all earlier writes of its client, and waits for each only once', async () => {
  const api = connect();
  await api.post('/jars/{jarId}/coins', { jarId: 'slow', cents: 5 });
  const { events } = await api.post('/jars/{jarId}/coins', { jarId: 'a b#' });
  expect(partitionForKey('slow', 4)).not.toBe(partitionForKey('a b#', 4));
  expect(events.map(({ data }) => data.cents)).toEqual([1]);
  const { items } = await api.get('/jars', { limit: 5 });
  expect(items.map(({ jarId }) => jarId)).toEqual(['a b#', 'slow']);
  await api.get('/jars');
  expect(sent.at(-1)!.url).toBe('/jars');
  const { state } = await api.get('/jars/{jarId}/state', { jarId: 'slow' });
  expect(state.coins satisfies number[]).toEqual([5]);
});

test('a read after many writes stays within what a service waits for', async () => {
  const api = connect();
  const { after } = await connect().post('/jars/{jarId}/coins', { jarId: 'slow' });
  for (let n = 0; n < 25; n += 1) await api.post('/jars/{jarId}/coins', { jarId: `j${n}` });
  expect((await api.get('/jars/{jarId}', { jarId: 'slow', after })).cents).toBe(1);
});

test('a write whose answer is lost, or is a proxy’s error, is repeated with its key and has one effect', async () => {
  const faults = [() => Promise.reject(new TypeError('lost')), async () => new Response('<html>', { status: 502 })];
  const codes: string[] = [];
  const api = connect({
    token: async () => 'customer:ada',
    fetch: (url, init) => forward(url, init).then((answer) => faults.shift()?.() ?? answer),
    onRetry: ({ code }) => codes.push(code),
  });
  await api.post('/jars/{jarId}/coins', { jarId: 'j', cents: 5 });
  expect(codes).toEqual(['no-answer', 'answer-unexpected']);
  expect((await api.get('/jars/{jarId}', { jarId: 'j' })).cents).toBe(5);
});

test('a call gives up if Retry-After is beyond its time, and names the key to go on with', async () => {
  const busy = () =>
    Response.json({ code: 'overloaded', title: 'Busy' }, { status: 503, headers: { 'retry-after': '60' } });
  const api = connect({ fetch: (url, init) => forward(url, init).then(busy) });
  const { key, code, canRetry } = await api.post('/jars/{jarId}/coins', { jarId: 'j' }).catch((error) => error);
  expect([code, canRetry, sent.length]).toEqual(['overloaded', true, 1]);
  const again = connect();
  await again.post('/jars/{jarId}/coins', { jarId: 'j' }, { key });
  expect((await again.get('/jars/{jarId}', { jarId: 'j' })).cents).toBe(1);
});

test('a problem is thrown at once, with its code', async () => {
  const api = connect();
  const refused = await api.post('/jars/{jarId}/coins', { jarId: 'j', cents: 13 }).catch((error) => error);
  expect(refused).toBeInstanceOf(RequestFailed);
  expect(refused).toMatchObject({ code: 'coin-unlucky', status: 409, canRetry: false, message: 'Not this one.' });
  await expect(api.post('/jars/{jarId}/coins', { jarId: 'j', cents: 0.5 })).rejects.toMatchObject({
    errors: [{ pointer: '/body/cents' }],
  });
  await expect(connect({ token: undefined }).watch('/jars').next()).rejects.toMatchObject({ code: 'token-missing' });
  await expect(api.get('/jars/{jarId}', { jarId: '..' })).rejects.toThrow('needs jarId');
  await expect(api.get('/jars', {}, { signal: AbortSignal.abort(new Error('left')) })).rejects.toThrow('left');
  expect(sent).toHaveLength(3);
});

test('a start waits for its outcome, also across a gateway that stops', async () => {
  const api = connect();
  const napping = api.post('/naps', { napId: 'n', ms: 60_000 }, { waitSeconds: 20 });
  while (!(await api.get('/naps/{napId}', { napId: 'n' }).catch(() => false))) await sleep(10);
  const [old, next] = [front, await openGateway()];
  front = next;
  await old.stop();
  await api.post('/naps/{napId}/cancel', { napId: 'n' });
  expect(await napping).toMatchObject({ id: 'n', outcome: 'cancelled', reason: 'requested' });
  expect((await api.post('/naps', { ms: 60_000 })).outcome).toBeUndefined();
});

test('a route of its own shape is watched, and waits for an outcome', async () => {
  const api = connect();
  const params = { napId: 'own' };
  const answers = api.watch('GET', '/own/naps/{napId}', { params });
  expect((await answers.next()).value?.hasEnded).toBe(false);
  const { body } = await api.request('PUT', '/own/naps/{napId}', { params }, { waitSeconds: 10 });
  expect(body.outcome).toBe('confirmed');
  expect((await answers.next()).value?.hasEnded).toBe(true);
  await answers.return();
});

test('a watch begins with the own write, goes on at another gateway, and ends with its signal', async () => {
  const [api, leaving] = [connect(), new AbortController()];
  await api.post('/jars/{jarId}/coins', { jarId: 'slow' });
  const answers = api.watch('/jars/{jarId}', { jarId: 'slow' }, { signal: leaving.signal });
  expect((await answers.next()).value).toMatchObject({ cents: 1 });
  const coming = answers.next();
  await front.stop();
  front = await openGateway();
  await connect().post('/jars/{jarId}/coins', { jarId: 'slow' });
  expect((await coming).value).toMatchObject({ cents: 2 });
  expect(sent.filter(({ headers }) => headers.has('last-event-id'))).not.toEqual([]);
  const ending = answers.next();
  leaving.abort();
  expect(await ending).toEqual({ done: true });
});
