import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { isFullPage } from '@tradewind/chassis/bytes/page.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { withoutData } from '@tradewind/messages/envelope.ts';
import { testDatabase } from '../../../test/harness/database.ts';
import { Aggregates } from '../aggregates.ts';
import { readBacklog } from '../backlog.ts';
import { newEvent, TOPIC } from '../conformance/harness.ts';
import { TypedLevels } from '../levels/typed.ts';
import type { LoadedStream } from '../port.ts';
import { loadEach, loadPages } from '../stream-pages.ts';
import { openPostgresEventStore } from './store.ts';

const EVENTS = 16;
/** PostgreSQL compresses this text to a hundredth, so its stored size says nothing of its memory. */
const text = 'x'.repeat(700_000);

const receipts = new TypedLevels('receipt', '');

let database: Awaited<ReturnType<typeof testDatabase>>;
let store: Awaited<ReturnType<typeof openPostgresEventStore>>;

beforeAll(async () => {
  database = await testDatabase();
  store = await openPostgresEventStore({ url: database.url, topic: TOPIC, name: 'test', clock });
  for (let n = 1; n <= EVENTS; n += 1) {
    const event = newEvent(n, { data: { n, text } });
    const tasks = [{ exchange: 'commands', routingKey: 'a', envelope: { ...event, subject: 'a' } }];
    const name = String(n).padStart(2, '0');
    const levels = [receipts.toChange(0, text, name)];
    const timers = { set: [{ id: name, dueAt: -n, data: text }] };
    await store.append([{ stream: 'a', expected: n - 1, events: [event] }], { tasks, levels, timers });
  }
});

afterAll(async () => {
  await store.close();
  await database.drop();
});

test.each([
  [
    'all events',
    async (after: number) => (await store.readAll(after, 100)).map((each) => ({ ...each, id: each.position })),
  ],
  ['the outbox of events', (after: number) => store.scan('log', after, 100)],
  ['the outbox of commands', (after: number) => store.scan('tasks', after, 100)],
])('a page of %s ends by its bytes, and shows that it is full', async (_, read) => {
  const pages: { id: number }[][] = [await read(0)];
  for (let page = pages[0]!; isFullPage(page, 100); pages.push(page)) page = await read(page.at(-1)!.id);
  expect(pages.map(({ length }) => length)).toEqual([6, 6, 4, 0]);
});

test('a stream is loaded in pages, unless it is asked for as a whole', async () => {
  const lengths: number[] = [];
  for await (const { events } of loadPages(store, { stream: 'a' })) lengths.push(events.length);
  expect(lengths).toEqual([6, 6, 4]);
  expect((await store.load([{ stream: 'a' }]))[0]?.events).toHaveLength(EVENTS);
});

test('many streams are loaded in turn, each from all its pages', async () => {
  const streams = [...'bcdefghijkla'];
  const loaded: LoadedStream[] = [];
  for await (const each of loadEach(store, streams, withoutData)) loaded.push(each);
  expect(loaded.map(({ stream }) => stream)).toEqual(streams);
  expect(loaded.at(-1)?.events.map(({ streamversion, data }) => [streamversion, data])).toEqual(
    Array.from({ length: EVENTS }, (_, at) => [at + 1, null]),
  );
});

test('the levels of a kind are read in pages that end by their bytes', async () => {
  const pages: number[][] = [];
  for await (const page of receipts.pages(store)) pages.push(page.map(({ key }) => Number(key)));
  expect(pages).toEqual([[1, 2, 3, 4, 5, 6], [7, 8, 9, 10, 11, 12], [13, 14, 15, 16], []]);
});

test('a backlog is read in pages that end by their bytes', async () => {
  const times = { rank: 0, waitMs: 0, sentAt: 0 };
  const waiting = { ...times, key: '', lane: 1, inOrder: false, waitsFor: 'turn', redelivered: false, notes: {} };
  const task = { exchange: 'commands', routingKey: 'a', envelope: { ...newEvent(1, { data: text }), subject: 'a' } };
  await store.stepBacklog('q', { add: [...'abcdefgh'].map((id) => ({ ...waiting, id, task })) });
  const pages: string[] = [];
  for await (const page of readBacklog(store, 'q')) pages.push(page.map(({ id }) => id).join(''));
  expect(pages).toEqual(['abcdef', 'gh']);
});

test('the due timers end at the length that is asked for', async () => {
  expect((await store.dueTimers(0, 100, undefined, 2_000_000)).map(({ id }) => id)).toEqual(['16', '15', '14']);
});

test('a state is folded from all pages of its stream', async () => {
  const sums = new Aggregates({
    store,
    clock,
    random: seededRandom(1),
    snapshotSchema: 'sum',
    decider: { initial: 0, evolve: (sum: number, n: number) => sum + n },
    decode: ({ data }) => (data as { n: number }).n,
  });
  expect(await sums.load(['a', 'none'])).toMatchObject([{ version: EVENTS, state: 136 }, { version: 0 }]);
});

test('no snapshot is saved of a stream that is gone', async () => {
  await store.saveSnapshot('gone', { version: 1, schema: 'sum', state: 1 });
  expect(await store.load([{ stream: 'gone', snapshotSchema: 'sum' }])).toEqual([
    { stream: 'gone', version: 0, events: [] },
  ]);
});
