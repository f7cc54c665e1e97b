import type { Readable } from 'node:stream';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { decodeCaller } from '@tradewind/chassis/http/caller.ts';
import { httpErrors, type HttpClient } from '@tradewind/chassis/http/client.ts';
import { prefersEventStream } from '@tradewind/gateway/live/request.ts';
import { gateway, type GatewaySettings } from '@tradewind/gateway/service.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { aggregate, contract, get, id, post, saga, service, system, view, z } from 'tradewind';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import { manifestOf } from '../systems/runtime/manifest.ts';
import { assembleSystem } from '../systems/system.ts';

const card = z.object({ cardId: id, holder: id, text: z.string() });
const board = contract('board', {
  commands: { Write: card, Drop: z.object({ cardId: id }) },
  events: { Written: card, Dropped: z.object({ cardId: id }) },
});
const stored = aggregate(board, 'card', {
  id: 'cardId',
  initial: { text: '' },
  decide: { Write: board.Written, Drop: board.Dropped },
  evolve: { Written: (_, { text }) => ({ text }) },
});
const cards = view('cards', {
  from: [board],
  row: card,
  key: 'cardId',
  by: ['holder'],
  sort: ['text'],
  search: ['text'],
  totals: { perHolder: { by: ['holder'] } },
  on: { Written: (_, written) => written, Dropped: () => undefined },
});
const feed = view('feed', {
  from: [board],
  row: card,
  key: 'holder',
  appends: true,
  on: { Written: (_, written) => written },
});
const timer = saga(board, 'timer', { input: z.object({ timerId: id }), id: 'timerId' }).wait('5s');
const declared = service(board, [
  post('/cards', board.Write),
  post('/drops', board.Drop),
  post('/timers', timer),
  get('/cards', cards, { owner: 'holder', shows: 'all' }),
  get('/counts', cards.totals.perHolder, { owner: 'holder' }),
  get('/cards/{cardId}', cards, { owner: 'holder', shows: 'all' }),
  get('/cards/{cardId}/state', stored),
  get('/feed', feed, { owner: 'holder', shows: 'all' }),
  get('/timers/{timerId}', timer),
]);
const manifest = manifestOf(assembleSystem(system('office', { services: [declared] }), [declared]));

let bed: SystemTestBed;
let door: ReturnType<typeof gateway>;
let replicas: Replica[];
let isAway: boolean;
/** The paths of the requests that gateways have sent. */
let sent: string[];
/** Returns how long the answer to a request takes to come back. */
let delayOf: (path: string) => number;

function openGateway(settings: Partial<GatewaySettings> = {}) {
  const http: HttpClient = {
    async send({ method, path, headers, body = '' }) {
      sent.push(path);
      if (isAway) throw httpErrors.error('http-unreachable');
      const replica = replicas[sent.length % replicas.length]!;
      const answer = await replica.handler({ method, path, headers, body: Buffer.from(body) });
      await bed.clock.sleep(delayOf(path));
      return { ...answer, body: Buffer.from(answer.body) };
    },
  };
  const runtime = { clock: bed.clock, random: bed.random, logger: pino({ level: 'silent' }), metrics: new Registry() };
  const tokens = { verify: async (token: string) => decodeCaller(token.split('.')[0]) };
  return gateway(manifest, { http, tokens }, runtime, { maxInFlight: 1, ...settings });
}

beforeEach(async () => {
  bed = new SystemTestBed();
  replicas = [await bed.start(declared), await bed.start(declared)];
  [isAway, sent, delayOf] = [false, [], () => 0];
  door = openGateway();
  await bed.clock.sleep(10_000);
});
afterEach(() => {
  door.interruptWaits!();
  return bed.stop();
});

const pass = (ms = 1_000) => bed.clock.sleep(ms);
const write = (cardId: string, holder: string, text: string) =>
  bed.request(replicas[0]!, 'POST /cards', { body: { cardId, holder, text } });
const reads = () => sent.filter((path) => path.startsWith('/cards'));

function ask(path: string, token = 'operator:olga', more: object = {}) {
  const headers = { accept: 'text/event-stream', ...(token && { authorization: `Bearer ${token}` }), ...more };
  return door.handler({ method: 'GET', path, headers, body: Buffer.alloc(0) });
}

function listenTo(stream: Readable) {
  let text = '';
  stream.on('data', (chunk: Buffer) => (text += chunk.toString()));
  const fields = (name: string) => [...text.matchAll(new RegExp(`^${name}: (.*)$`, 'gm'))].map(([, value]) => value!);
  return {
    stream,
    text: () => text,
    ids: () => fields('id'),
    answers: () => fields('data').map((each) => JSON.parse(each)),
  };
}

const watch = async (...given: Parameters<typeof ask>) => listenTo((await ask(...given)).rest!);
const textsOf = (pages: { items: { text: string }[] }[]) => pages.map(({ items }) => items.map(({ text }) => text));

test('a row, an aggregate and a saga are sent as they change', async () => {
  const { body } = await write('c1', 'ada', 'one');
  await bed.request(replicas[0]!, 'POST /timers', { body: { timerId: 't1' } });
  const row = await watch(`/cards/c1?after=${String(body['after'])}`);
  const [state, progress] = [await watch('/cards/c1/state'), await watch('/timers/t1')];
  await pass();
  await write('c1', 'ada', 'two');
  await pass(10_000);
  expect(row.answers().map(({ text }) => text)).toEqual(['one', 'two']);
  expect(state.answers().map(({ state }) => state.text)).toEqual(['one', 'two']);
  expect(progress.answers().map(({ outcome }) => outcome)).toEqual([undefined, 'confirmed']);
});

test('a list shows the rows that enter it, change and leave it, and only those of its caller', async () => {
  const [ada, bob, all] = [
    await watch('/cards', 'customer:ada'),
    await watch('/cards', 'customer:bob'),
    await watch('/cards'),
  ];
  for (const [holder, text] of [
    ['ada', 'one'],
    ['ada', 'two'],
    ['bob', 'three'],
  ] as const) {
    await pass();
    await write('c1', holder, text);
  }
  await pass();
  expect(textsOf(ada.answers())).toEqual([[], ['one'], ['two'], []]);
  expect(textsOf(bob.answers())).toEqual([[], ['three']]);
  expect(textsOf(all.answers())).toEqual([[], ['one'], ['two'], ['three']]);
});

test('the entries of a view that appends are sent as they arrive, also after a rebuild, and only to their owner', async () => {
  const [ada, bob] = [await watch('/feed', 'customer:ada'), await watch('/feed', 'customer:bob')];
  const all = await watch('/feed');
  await write('c1', 'ada', 'one');
  await pass();
  await write('c1', 'bob', 'two');
  await pass();
  await bed.request(replicas[0]!, 'POST /views/board.feed/rebuild');
  await pass(10_000);
  expect((await bed.request(replicas[0]!, 'GET /views/board.feed/rebuild')).body).toMatchObject({ state: 'done' });
  await write('c1', 'ada', 'three');
  await pass();
  expect(textsOf(ada.answers())).toEqual([[], ['one'], ['one', 'three']]);
  expect(textsOf(bob.answers())).toEqual([[], ['two']]);
  expect(textsOf(all.answers())).toEqual([[], ['one'], ['one', 'two'], ['one', 'three', 'two']]);
});

test('a sorted list, a search and totals are sent as they change', async () => {
  const [sorted, found] = [await watch('/cards?sort=-text', 'customer:ada'), await watch('/cards?search=tw')];
  const counted = await watch('/counts', 'customer:ada');
  for (const [cardId, holder, text] of [
    ['c1', 'ada', 'one'],
    ['c2', 'ada', 'two'],
    ['c2', 'bob', 'three'],
  ] as const) {
    await pass();
    await write(cardId, holder, text);
  }
  await pass();
  expect(textsOf(sorted.answers())).toEqual([[], ['one'], ['two', 'one'], ['one']]);
  expect(textsOf(found.answers())).toEqual([[], ['two'], []]);
  expect(counted.answers().map(({ items }) => items[0]?.count)).toEqual([undefined, 1, 2, 1]);
});

test('a stream is refused as its GET is, and ends when the row is no longer the caller’s', async () => {
  await write('c1', 'ada', 'one');
  await pass();
  const refused = [ask('/cards/c1', ''), ask('/cards/c1/state', 'customer:ada'), ask('/cards/c1', 'customer:bob')];
  expect((await Promise.all(refused)).map(({ status }) => status)).toEqual([401, 403, 404]);
  const row = await watch('/cards/c1', 'customer:ada');
  await pass();
  await write('c1', 'bob', 'secret');
  await pass();
  expect([row.stream.readableEnded, row.answers().length]).toEqual([true, 1]);
});

test('another gateway resumes by Last-Event-ID, and repeats no answer', async () => {
  await write('c1', 'ada', 'one');
  await pass();
  const first = await watch('/cards/c1');
  door.interruptWaits!();
  await pass();
  expect(first.stream.readableEnded).toBe(true);
  door = openGateway();
  const resume = () => watch('/cards/c1', undefined, { 'last-event-id': first.ids()[0], 'if-none-match': '*' });
  const unchanged = await resume();
  await pass();
  expect(unchanged.answers()).toEqual([]);
  await write('c1', 'ada', 'two');
  await pass();
  const changed = await resume();
  await pass();
  expect([unchanged.answers(), changed.answers()]).toMatchObject([[{ text: 'two' }], [{ text: 'two' }]]);
});

test('a commit costs one read for each caller whom it concerns, and none for the others', async () => {
  for (let n = 0; n < 50; n += 1)
    await Promise.all([watch('/cards', `customer:c${n}`), watch('/cards', 'customer:ada')]);
  await pass();
  sent = [];
  await write('c1', 'ada', 'one');
  await pass();
  expect(reads()).toEqual(['/cards']);
});

test('an idle stream gets heartbeats and no reads, and nothing is polled once it has gone', async () => {
  const list = await watch('/cards');
  await pass();
  sent = [];
  await pass(30_000);
  expect([reads(), list.text().match(/^:$/gm)?.length]).toEqual([[], 2]);
  list.stream.destroy();
  await pass();
  sent = [];
  await write('c1', 'ada', 'one');
  await pass(30_000);
  expect(sent).toEqual([]);
});

test('a change during a slow read is not lost, and a stream that joins then does not go back', async () => {
  const early = await watch('/cards?holder=ada');
  await pass();
  delayOf = (path) => (path.startsWith('/cards') ? 5_000 : 0);
  await write('c1', 'ada', 'one');
  await pass();
  delayOf = () => 0;
  await write('c1', 'ada', 'two');
  await pass();
  const late = await watch('/cards?holder=ada');
  await pass(5_000);
  expect([textsOf(early.answers()), textsOf(late.answers())]).toEqual([[[], ['one'], ['two']], [['two']]]);

  delayOf = (path) => (path.startsWith('/cards') ? 5_000 : 0);
  await write('c2', 'ada', 'new');
  await pass();
  await write('c2', 'bob', 'gone');
  await pass(15_000);
  expect(textsOf(late.answers())).toEqual([['two'], ['two', 'new'], ['two']]);
});

test('a client that does not read gets only the newest answer, and holds up nobody', async () => {
  const { rest: stalled } = await ask('/cards');
  const quick = await watch('/cards');
  for (const text of ['one', 'two', 'three']) await write('c1', 'ada', text).then(() => pass());
  expect([stalled!.readableLength, quick.answers().length]).toEqual([0, 4]);
  const slow = listenTo(stalled!);
  await pass();
  expect(textsOf(slow.answers())).toEqual([['three']]);
  const { rest: stuck } = await ask('/cards');
  door.interruptWaits!();
  await pass(2_000);
  expect(stuck!.destroyed).toBe(true);
});

test('a stream outlasts a short outage of its service, and ends in a long one', async () => {
  const list = await watch('/cards');
  await pass();
  isAway = true;
  await write('c1', 'ada', 'one');
  await pass(5_000);
  isAway = false;
  await pass(2_000);
  expect([textsOf(list.answers()), list.stream.readableEnded]).toEqual([[[], ['one']], false]);
  isAway = true;
  await pass(20_000);
  expect(list.stream.readableEnded).toBe(true);
});

test('a stream ends when its token expires, and after ten minutes in any case', async () => {
  const claims = Buffer.from(JSON.stringify({ exp: bed.clock.now() / 1_000 + 5 })).toString('base64url');
  const both = [await watch('/cards', `customer:ada.${claims}.signature`), await watch('/cards', 'customer:ada')];
  const endedAfter = (ms: number) => pass(ms).then(() => both.map(({ stream }) => stream.readableEnded));
  expect(await endedAfter(4_000)).toEqual([false, false]);
  expect(await endedAfter(2_000)).toEqual([true, false]);
  expect(await endedAfter(600_000)).toEqual([true, true]);
});

test('streams have limits of their own, and leave the places of other requests free', async () => {
  door = openGateway({ streams: { inAll: 3, ofCaller: 2 } });
  expect((await ask('/cards/none', 'customer:ada')).status).toBe(404);
  const answers = [];
  for (const name of ['ada', 'ada', 'ada', 'bob', 'bob']) answers.push(await ask('/cards', `customer:${name}`));
  expect(answers.map(({ status }) => status)).toEqual([200, 200, 429, 200, 503]);
  expect([answers[2]!.headers['retry-after'], answers[4]!.headers['retry-after']]).toEqual(['1', '1']);
  const plain = await ask('/cards', 'customer:ada', { accept: 'application/json', 'x-depends-on': '?' });
  expect([plain.body.toString(), plain.headers['x-depends-on']]).toEqual(['{"items":[]}', undefined]);
  answers[0]!.rest!.destroy();
  await pass();
  expect((await ask('/cards', 'customer:ada')).status).toBe(200);
});

test('OpenAPI names the event stream, and the route for changes is not public', async () => {
  const { paths } = JSON.parse((await ask('/openapi.json')).body.toString());
  expect(Object.keys(paths['/cards'].get.responses[200].content)).toEqual(['application/json', 'text/event-stream']);
  expect((await ask('/.well-known/tradewind/changes/streams')).status).toBe(404);
});

test.each([
  ['text/event-stream', true],
  ['application/json;q=0.5, Text/Event-Stream', true],
  ['application/json, text/event-stream', false],
  ['text/event-stream;q=0', false],
  ['*/*', false],
])('Accept: %s prefers a stream: %s', (accept, prefers) => expect(prefersEventStream({ accept })).toBe(prefers));
