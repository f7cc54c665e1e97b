import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { decodeCaller } from '@tradewind/chassis/http/caller.ts';
import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import { gateway } from '@tradewind/gateway/service.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { aggregate, contract, id, port, post, route, saga, service, system, view, z } from 'tradewind';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import { manifestOf } from '../systems/runtime/manifest.ts';
import { assembleSystem } from '../systems/system.ts';

const loaf = z.object({ loafId: id, seconds: z.int() });
const label = z.object({ loafId: id, baker: id, text: z.string() });
const oven = contract('oven', { commands: { Label: label }, events: { Baked: loaf, Labelled: label } });
const baking = saga(oven, 'baking', { input: loaf, id: 'loafId', confirmed: oven.Baked })
  .wait(({ seconds }) => `${seconds}s`)
  .cancelIf('burnt', ({ seconds }) => seconds === 3);
const labels = aggregate(oven, 'label', {
  id: 'loafId',
  initial: { baker: '', text: '' },
  decide: { Label: oven.Labelled },
  evolve: { Labelled: (_, { baker, text }) => ({ baker, text }) },
});
const shelf = view('shelf', { from: [oven], row: loaf, key: 'loafId', on: { Baked: (_, baked) => baked } });

let degrees: number;
let reads: number;
const readDegrees = () => ({ read: async () => degrees });
const thermometer = port('thermometer', { open: readDegrees, simulate: readDegrees });

const declared = service(oven, [
  post('/labels', oven.Label),
  route('POST', '/loaves', {
    uses: [baking],
    roles: [],
    shared: true,
    body: loaf.omit({ loafId: true }),
    answers: {
      201: z.object({ id, outcome: z.string().optional() }),
      422: z.object({ reason: z.string().optional() }),
    },
    write: ({ body }, { newId }) => ({ start: baking, input: { ...body, loafId: newId() } }),
    answer: ({ id: made, outcome, reason }) =>
      outcome === 'cancelled' ? { status: 422, body: { reason } } : { status: 201, body: { id: made, outcome } },
  }),
  route('PUT', '/loaves/{loafId}', {
    uses: [baking, shelf],
    key: 'required',
    answers: { 200: z.object({ isOnShelf: z.boolean() }), 202: null },
    write: ({ params }) => ({ start: baking, input: { ...params, seconds: 2 } }),
    answer: () => ({ status: 202 }),
    async read(_, { use, written }) {
      if (!written.outcome) return undefined;
      return { status: 200, body: { isOnShelf: (await use(shelf).get(written.id)) !== undefined } };
    },
  }),
  route('GET', '/loaves/{loafId}', {
    uses: [baking, shelf, labels],
    roles: ['customer'],
    checksCaller: true,
    headers: ['x-language'],
    answers: { 200: z.object({ says: z.string() }), 404: null },
    async read({ params: { loafId }, caller, headers }, { use }) {
      reads += 1;
      const found = await use(labels).load(loafId);
      if (found?.state.baker !== caller.id) return { status: 404 };
      const status = (await use(baking).load(loafId))?.status ?? 'absent';
      const place = (await use(shelf).get(loafId)) ? 'shelf' : 'oven';
      const says = [headers['x-language'], found?.state.text, status, place].join(' ');
      return { status: 200, body: { says }, version: found?.version };
    },
  }),
  route('GET', '/degrees', {
    uses: [thermometer],
    query: z.object({ after: z.string() }),
    answers: { 200: z.string() },
    read: async ({ query }, { use }) => ({ status: 200, body: `${query.after} ${await use(thermometer).read()}` }),
  }),
]);
const manifest = manifestOf(assembleSystem(system('bakery', { services: [declared] }), [declared]));

let bed: SystemTestBed;
let door: ReturnType<typeof gateway>;
let replicas: Replica[];

beforeEach(async () => {
  bed = new SystemTestBed();
  degrees = 200;
  reads = 0;
  replicas = [await bed.start(declared), await bed.start(declared)];
  let turn = 0;
  const http: HttpClient = {
    async send({ method, path, headers, body = '' }) {
      turn += 1;
      const answer = await replicas[turn % replicas.length]!.handler({
        method,
        path,
        headers,
        body: Buffer.from(body),
      });
      return { status: answer.status, headers: answer.headers, body: Buffer.from(answer.body) };
    },
  };
  const runtime = { clock: bed.clock, random: bed.random, logger: pino({ level: 'silent' }), metrics: new Registry() };
  door = gateway(manifest, { http, tokens: { verify: async (token) => decodeCaller(token) } }, runtime, {});
  await bed.clock.sleep(10_000);
});
afterEach(() => {
  door.interruptWaits!();
  return bed.stop();
});

async function send(line: string, given: Record<string, string>, body?: object) {
  const [method = '', path = ''] = line.split(' ');
  const headers = { 'content-type': 'application/json', ...given };
  const answer = await door.handler({ method, path, headers, body: Buffer.from(JSON.stringify(body) ?? '') });
  return { ...answer, body: JSON.parse(String(answer.body) || 'null') };
}

const waiting = (seconds: number, key = 'k1') => ({ prefer: `wait=${seconds}`, 'idempotency-key': key });
const OPERATOR = { authorization: 'Bearer operator:olga' };
const countStarts = () => bed.stored('oven').filter(({ type }) => type.includes('saga-started')).length;

test('a route waits for the outcome of the saga that it starts once, and `answer` shapes it', async () => {
  const confirmed = await send('POST /loaves', waiting(10), { seconds: 2 });
  expect(confirmed).toMatchObject({ status: 201, body: { outcome: 'confirmed' } });
  expect(confirmed.headers['preference-applied']).toBe('wait=10');
  expect(confirmed.headers['idempotent-replay']).toBeUndefined();
  const burnt = await send('POST /loaves', waiting(10, 'k2'), { seconds: 3 });
  expect(burnt).toMatchObject({ status: 422, body: { reason: 'burnt' } });
  expect(countStarts()).toBe(2);
});

test('a wait that ends first gets the first answer, and a repeat of the request waits again', async () => {
  const first = await send('POST /loaves', waiting(1), { seconds: 5 });
  expect(first.body).toEqual({ id: expect.any(String) });
  expect(Object.keys(first.headers)).not.toContain('x-outcome-pending');
  const second = await send('POST /loaves', waiting(10), { seconds: 5 });
  expect(second.body).toEqual({ id: first.body.id, outcome: 'confirmed' });
});

test('a request without a key does not wait, since a repeat would start another saga', async () => {
  const { body } = await send('POST /loaves', { prefer: 'wait=10' }, { seconds: 1 });
  await bed.clock.sleep(5_000);
  expect(body.outcome).toBeUndefined();
  expect(countStarts()).toBe(1);
});

test('the `read` after a wait sees the views as of the outcome', async () => {
  const answer = await send('PUT /loaves/l1', { ...OPERATOR, ...waiting(10) });
  expect(answer).toMatchObject({ status: 200, body: { isOnShelf: true } });
});

async function watch(path: string, given: Record<string, string>) {
  const headers = { accept: 'text/event-stream', ...given };
  const { rest } = await door.handler({ method: 'GET', path, headers, body: Buffer.alloc(0) });
  const seen = { answers: [] as unknown[], hasEnded: false };
  rest!.on('data', (chunk: Buffer) => {
    for (const [, data] of chunk.toString().matchAll(/^data: (.*)$/gm)) seen.answers.push(JSON.parse(data!));
  });
  rest!.on('end', () => (seen.hasEnded = true));
  return seen;
}

async function writeLabel(loafId: string, text: string, baker = 'ada'): Promise<void> {
  await bed.request(replicas[0]!, 'POST /labels', { body: { loafId, baker, text } });
  await bed.clock.sleep(1_000);
}

const asAda = (language: string) => ({ authorization: 'Bearer customer:ada', 'x-language': language });

test('a read is sent again when an aggregate, a saga or a row that it has used changes, and for no other', async () => {
  await writeLabel('l1', 'rye');
  const english = await watch('/loaves/l1', asAda('en'));
  const german = await watch('/loaves/l1', asAda('de'));
  await writeLabel('l1', 'spelt');
  await send('PUT /loaves/l1', { ...OPERATOR, 'idempotency-key': 'k1' });
  await bed.clock.sleep(5_000);
  const first = ['en rye absent oven', 'en spelt absent oven', 'en spelt running oven'];
  expect(english.answers.slice(0, 3)).toEqual(first.map((says) => ({ says })));
  expect(english.answers.at(-1)).toEqual({ says: 'en spelt ended shelf' });
  expect(german.answers.at(-1)).toEqual({ says: 'de spelt ended shelf' });
  const before = reads;
  await writeLabel('l2', 'wheat');
  expect(reads).toBe(before);
});

test('a stream ends when its caller may no longer read', async () => {
  await writeLabel('l1', 'rye');
  const seen = await watch('/loaves/l1', asAda('en'));
  await writeLabel('l1', 'secret', 'eve');
  expect(seen).toEqual({ answers: [{ says: 'en rye absent oven' }], hasEnded: true });
});

test('a read that has used a port is repeated every few seconds, with an `after` of its own', async () => {
  const seen = await watch('/degrees?after=noon', OPERATOR);
  await bed.clock.sleep(1_000);
  degrees = 220;
  await bed.clock.sleep(6_000);
  expect(seen.answers).toEqual(['noon 200', 'noon 220']);
});
