import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { decodeCaller } from '@tradewind/chassis/http/caller.ts';
import { httpErrors, type HttpClient } from '@tradewind/chassis/http/client.ts';
import { createInProcessHttpClient } from '@tradewind/chassis/http/in-process-client.ts';
import { gateway } from '@tradewind/gateway/service.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { contract, get, id, post, saga, service, system, view, z } from 'tradewind';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import { preferredWait } from '../http/prefer-wait.ts';
import { manifestOf } from '../systems/runtime/manifest.ts';
import { assembleSystem } from '../systems/system.ts';

const loaf = z.object({ loafId: id, seconds: z.int() });
const oven = contract('oven', { events: { Baked: loaf } });
const baking = saga(oven, 'baking', { input: loaf, id: 'loafId', confirmed: oven.Baked })
  .wait(({ seconds }) => `${seconds}s`)
  .cancelIf('burnt', ({ seconds }) => seconds === 3);
const shelf = view('shelf', { from: [oven], row: loaf, key: 'loafId', on: { Baked: (_, baked) => baked } });
let guarded: number;
const allow = () => (guarded += 1) > 0;
const declared = service(oven, [post('/loaves', baking, { allow }), get('/loaves/{loafId}', shelf)]);
const manifest = manifestOf(assembleSystem(system('bakery', { services: [declared] }), [declared]));

let bed: SystemTestBed;
let door: ReturnType<typeof gateway>;
let replica: Replica | undefined;

beforeEach(async () => {
  bed = new SystemTestBed();
  replica = await bed.start(declared);
  const http: HttpClient = {
    async send({ method, path, headers, body = '' }) {
      if (!replica) throw httpErrors.error('http-unreachable');
      const answer = await replica.handler({ method, path, headers, body: Buffer.from(body) });
      return { ...answer, body: Buffer.from(answer.body) };
    },
  };
  openGateway(http);
});
afterEach(() => bed.stop());

function openGateway(http: HttpClient): void {
  guarded = 0;
  const runtime = { clock: bed.clock, random: bed.random, logger: pino({ level: 'silent' }), metrics: new Registry() };
  door = gateway(manifest, { http, tokens: { verify: async (token) => decodeCaller(token) } }, runtime, {
    maxInFlight: 2,
  });
}

async function send(method: string, path: string, body: object | undefined, more: object) {
  const begun = bed.clock.now();
  const headers = { authorization: 'Bearer operator:olga', 'content-type': 'application/json', ...more };
  const answer = await door.handler({ method, path, headers, body: Buffer.from(JSON.stringify(body) ?? '') });
  return {
    ...answer,
    body: JSON.parse(answer.body.toString()),
    seconds: Math.floor((bed.clock.now() - begun) / 1_000),
  };
}

const bake = (seconds: number, prefer: string, key = bed.random.id()) =>
  send('POST', '/loaves', { seconds }, { prefer, 'idempotency-key': key });

test('a start waits for its outcome, whose token lets a view show it', async () => {
  const { status, headers, body, seconds } = await bake(1, 'wait=10');
  expect({ status, seconds, outcome: body.outcome }).toEqual({ status: 200, seconds: 1, outcome: 'confirmed' });
  expect([headers['preference-applied'], headers['idempotent-replay']]).toEqual(['wait=10', undefined]);
  expect((await send('GET', `/loaves/${body.id}?after=${body.after}`, undefined, {})).status).toBe(200);
  expect(await bake(3, 'wait=10')).toMatchObject({ status: 200, body: { outcome: 'cancelled', reason: 'burnt' } });
});

test('a start falls back to 202, and a retry with its key waits for the same saga', async () => {
  const first = await bake(8, 'wait=5', 'k');
  expect(first).toMatchObject({ status: 202, seconds: 5 });
  expect(Object.keys(first.headers)).not.toContain('x-outcome-pending');
  expect(await bake(8, 'wait=5', 'k')).toMatchObject({
    status: 200,
    headers: { 'idempotent-replay': 'true' },
    body: { id: first.body.id, outcome: 'confirmed' },
  });
  expect(await bake(8, 'respond-async', 'k')).toMatchObject({ status: 202, body: first.body });
  expect(new Set(bed.stored('oven').map(({ subject }) => subject)).size).toBe(1);
});

test('a gateway in the process of the service asks for the outcome alone, and answers as any other', async () => {
  const overSockets = await bake(3, 'wait=10');
  expect(guarded).toBeGreaterThan(5);
  openGateway(createInProcessHttpClient(() => replica?.handler, bed.clock));
  const direct = await bake(3, 'wait=10');
  expect(guarded).toBe(1);
  expect(direct).toMatchObject({ status: 200, seconds: 3, body: { outcome: 'cancelled', reason: 'burnt' } });
  expect(Object.keys(direct.headers).sort()).toEqual(Object.keys(overSockets.headers).sort());
  expect(await bake(8, 'wait=5', 'k')).toMatchObject({ status: 202, seconds: 5 });
  expect(await bake(8, 'wait=5', 'k')).toMatchObject({ status: 200, headers: { 'idempotent-replay': 'true' } });
});

test('a wait outlasts its replica, and holds no place of the gateway', async () => {
  const waiting = [];
  for (let n = 0; n < 5; n += 1) {
    waiting.push(bake(2, 'wait=20'));
    await bed.clock.sleep(100);
  }
  await replica!.stop();
  replica = undefined;
  await bed.clock.sleep(4_000);
  replica = await bed.start(declared);
  expect((await Promise.all(waiting)).map(({ body }) => body.outcome)).toEqual(Array(5).fill('confirmed'));
});

test('a gateway that stops answers 202 at once', async () => {
  const waiting = bake(20, 'wait=30');
  await bed.clock.sleep(1_500);
  door.interruptWaits!();
  expect([await waiting, await bake(20, 'wait=30')]).toMatchObject([
    { status: 202, seconds: 1 },
    { status: 202, seconds: 0 },
  ]);
});

test.each([
  ['respond-async, wait=10', 10],
  ['WAIT = "5"; unit=s, wait=7', 5],
  ['wait=86400', 30],
  ['wait=1.5', 0],
  ['wait=-1', 0],
  ['nowait=5, note="a, wait=5, b"', 0],
])('Prefer: %s asks for %d s', (prefer, seconds) => expect(preferredWait({ prefer })).toBe(seconds));
