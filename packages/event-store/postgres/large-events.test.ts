import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { isFullPage } from '@tradewind/chassis/bytes/page.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { testDatabase } from '../../../test/harness/database.ts';
import { Aggregates } from '../aggregates.ts';
import { newEvent, TOPIC } from '../conformance/harness.ts';
import { loadPages } from '../stream-pages.ts';
import { openPostgresEventStore } from './store.ts';

const EVENTS = 16;
/** PostgreSQL compresses this text to a hundredth, so its stored size says nothing of its memory. */
const text = 'x'.repeat(700_000);

let database: Awaited<ReturnType<typeof testDatabase>>;
let store: Awaited<ReturnType<typeof openPostgresEventStore>>;

beforeAll(async () => {
  database = await testDatabase();
  store = await openPostgresEventStore({ url: database.url, topic: TOPIC, name: 'test', clock });
  for (let n = 1; n <= EVENTS; n += 1) {
    const event = newEvent(n, { data: { n, text } });
    const tasks = [{ exchange: 'commands', routingKey: 'a', envelope: { ...event, subject: 'a' } }];
    await store.append([{ stream: 'a', expected: n - 1, events: [event] }], { tasks });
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
