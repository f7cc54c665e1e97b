import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { forEachConcurrently } from '@tradewind/client/for-each-concurrently.ts';
import { createParser } from 'eventsource-parser';
import type { Client } from '../../../test/bed/client.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import type { Site } from '../site.ts';
import { addedIds, cycle, idsOf, type Load, type Size, type Suite } from './load.ts';

/** These numbers are those of the usual size. */
const USUAL = {
  lines: 10,
  text: 10_000,
  events: 10,
  rows: 400,
  page: 20,
  sessions: 100,
  sagas: 20,
  waiting: 100,
  streams: 5,
  sinceSnapshot: 200,
};
const READ_NOTES = 10;
const SHELF = 200;
const ITEM_TEXT = 6_000;
const AT_ONCE = 16;
const OUTCOME = { headers: { prefer: 'wait=30' } };

export const IDLE = 'an idle minute';
const BESIDE_DUMP = 'waiting beside a dump';

const linesOf = (length: number) =>
  Array.from({ length }, (_, at) => ({ productId: `product-${at}`, quantity: 1 + at, cents: 1_000 + at }));

async function fill({ client }: Site, size: Size): Promise<void> {
  const lines = linesOf(USUAL.lines);
  for (const noteId of idsOf(`read${size}`, READ_NOTES))
    await client.call('/notes/many', { noteId, lines, count: USUAL.events * size });
  await forEachConcurrently(addedIds('session', USUAL.sessions, size), AT_ONCE, (sessionId) =>
    client.call('/sessions', { sessionId, userId: `user-of-${sessionId}` }),
  );
  for (const id of addedIds('past', USUAL.rows / SHELF, size)) {
    const stocked = await client.call<Written>('/shelves', {
      shelfId: id,
      count: SHELF,
      lines,
      length: ITEM_TEXT,
    });
    const billed = await client.call<Written>('/bills', { clientId: id, count: SHELF });
    await client.call(`/items?limit=1&after=${stocked.after}`);
    await client.call(`/bills?clientId=${id}&limit=1&after=${billed.after}`);
  }
  for (const readerId of addedIds('away', 1, size)) await client.call('/notices', { readerId, count: USUAL.waiting });
  await forEachConcurrently(addedIds('past', USUAL.sagas, size), AT_ONCE, async (seatId) => {
    await book(client, '/bookings', { seatId });
    await client.call('/reminders', { seatId });
  });
}

interface Written {
  after: string;
}

interface Page {
  items: unknown[];
}

async function book(client: Client, path: string, input: object): Promise<void> {
  assert.equal((await client.call<{ outcome?: string }>(path, input, OUTCOME)).outcome, 'confirmed');
}

function untilSent(client: Client, readerIds: string[], count: number): Promise<unknown> {
  const hasAll = async (id: string) => (await client.call<{ count: number }>(`/mails/${id}`)).count === count;
  return forEachConcurrently(readerIds, 1, (id) => waitUntil(`${id} has ${count} mails`, () => hasAll(id)));
}

function read({ client }: Site, size: Size): Load {
  const next = cycle(READ_NOTES);
  return {
    services: ['notes'],
    slotMs: 50,
    warmUps: 10,
    async call() {
      const { version } = await client.call<{ version: number }>(`/notes/read${size}-${next()}`);
      assert.equal(version, USUAL.events * size);
    },
  };
}

/** A session comes again only after the gateway has forgotten it. */
function session({ client }: Site, size: Size): Load {
  const next = cycle(USUAL.sessions * size);
  return {
    services: ['notes'],
    slotMs: 50,
    warmUps: 10,
    async call() {
      const sessionId = `session-${next()}`;
      const answer = await client.call('/me', undefined, { token: '', headers: { cookie: `session=${sessionId}` } });
      assert.deepEqual(answer, { userId: `user-of-${sessionId}` });
    },
  };
}

function page({ client }: Site, size: Size): Load {
  const next = cycle((USUAL.rows / SHELF) * size);
  return {
    services: ['catalog'],
    slotMs: 60,
    warmUps: 10,
    async call() {
      const { items } = await client.call<Page>(`/items?shelfId=past-${next()}&limit=${USUAL.page * size}`);
      assert.equal(items.length, USUAL.page * size);
    },
  };
}

function ofSeats(path: string, usual: { items: number; slotMs: number }) {
  return ({ client }: Site, size: Size): Load => ({
    services: ['trips', 'seats'],
    slotMs: usual.slotMs * size,
    ...(size > 1 && { counted: 2 }),
    things: usual.items * size,
    call(groupId) {
      const seats = idsOf(groupId, usual.items * size).map((seatId) => ({ seatId }));
      return book(client, path, { groupId, seats });
    },
  });
}

function waitingCommand({ client }: Site): Load {
  return {
    services: ['mails'],
    slotMs: 300,
    things: 2,
    call: (readerId) => client.call('/notices', { readerId, count: 2 }),
    verify: (ids) => untilSent(client, ids, 2),
  };
}

/** An old snapshot keeps the dead rows of all commands that have waited since. */
async function waitingBesideDump(site: Site, size: Size): Promise<Load> {
  const close = await site.holdSnapshots();
  const count = 10;
  await forEachConcurrently(idsOf(`dumped${size}`, (USUAL.sinceSnapshot * size) / count), AT_ONCE, async (readerId) => {
    await site.client.call('/notices', { readerId, count });
    await untilSent(site.client, [readerId], count);
  });
  // The cost rises until the backlog moves to its next generation, so a round must span several of those.
  return { ...waitingCommand(site), counted: 64, warmUps: 4, close };
}

/** Several clients watch one row, and each call changes it. */
async function stream({ client }: Site, size: Size): Promise<Load> {
  const shelfId = `watched${size}`;
  const stock = (cents: number) =>
    client.call<Written>('/shelves', { shelfId, count: 1, length: 0, lines: [{ productId: 'p', quantity: 1, cents }] });
  const row = `/items/${shelfId}-0`;
  await client.call(`${row}?after=${(await stock(-1)).after}`);
  return { services: ['catalog'], ...(await watchChanges(client, { path: row, field: 'cents', size }, stock)) };
}

/** Several clients watch the row of a table, and each call changes it. */
async function rowStream({ client }: Site, size: Size): Promise<Load> {
  const courierId = `watched${size}`;
  const move = (place: number) => client.call('/positions', { courierId, place });
  const watched = { path: `/positions/${courierId}`, field: 'place', size };
  return { services: ['fleet'], ...(await watchChanges(client, watched, move)) };
}

/** Opens the streams of a path. A call writes the next number, and ends when each stream has shown it in a field. */
async function watchChanges(
  client: Client,
  { path, field, size }: { path: string; field: string; size: Size },
  write: (value: number) => Promise<unknown>,
): Promise<Load> {
  const closing = new AbortController();
  const watch = async () => {
    const { body } = await client.open(path, undefined, { headers: { accept: 'text/event-stream' } });
    const heard = new EventEmitter();
    const parser = createParser({ onEvent: ({ data }) => heard.emit(String((JSON.parse(data) as Row)[field])) });
    body.on('data', (chunk) => parser.feed(String(chunk))).on('error', () => undefined);
    closing.signal.addEventListener('abort', () => body.destroy());
    return heard;
  };
  const streams = await Promise.all(Array.from({ length: USUAL.streams * size }, watch));
  const next = cycle(Infinity);
  return {
    slotMs: 300,
    call() {
      const value = next();
      const signal = AbortSignal.timeout(30_000);
      return Promise.all([...streams.map((each) => once(each, String(value), { signal })), write(value)]);
    },
    close: () => closing.abort(),
  };
}

type Row = Record<string, number | undefined>;

/** The requests are those of `tradewind projections rebuild`. */
function rebuild({ client }: Site, size: Size): Load {
  const path = '/views/catalog.items/rebuild';
  const slotMs = size === 1 ? 1_400 : 5_000;
  return {
    services: ['catalog'],
    slotMs,
    counted: size === 1 ? 2 : 1,
    things: USUAL.rows * size,
    async call() {
      let { state } = await client.call<{ state: string }>(path, null);
      while (state === 'running') {
        await sleep(0.95 * slotMs);
        ({ state } = await client.call<{ state: string }>(`${path}?countUpTo=0`));
      }
      assert.equal(state, 'done');
    },
  };
}

/** The features of the toolkit, on a system that has each. */
export const toolkit: Suite = {
  system: new URL('toolkit-system.ts', import.meta.url),
  fill,
  features: {
    'a command': ({ client }, size) => ({
      services: ['notes'],
      slotMs: 100,
      warmUps: 10,
      call: (noteId) => client.call('/notes', { noteId, lines: linesOf(USUAL.lines * size) }),
    }),
    'a large event': ({ client }, size) => ({
      services: ['notes'],
      slotMs: 100,
      warmUps: 10,
      call: (noteId) => client.call('/notes/large', { noteId, length: USUAL.text * size }),
    }),
    'a read': read,
    'a session': session,
    'a webhook': ({ client }, size) => ({
      services: ['notes'],
      slotMs: 100,
      warmUps: 10,
      call(noteId) {
        const delivery = { noteId, lines: linesOf(USUAL.lines * size) };
        const signature = createHmac('sha256', 'not-a-secret').update(JSON.stringify(delivery)).digest('hex');
        return client.call('/webhooks/provider', delivery, { token: '', headers: { 'x-signature': signature } });
      },
      verify: (ids) => client.call(`/notes/${ids.at(-1)}`),
    }),
    'a page': page,
    "a rebuild's event": rebuild,
    'a stream': stream,
    "a projection's event": ({ client }) => ({
      services: ['office'],
      slotMs: 300,
      call: (clientId) => client.call('/bills', { clientId, count: 1 }),
      async verify(ids) {
        const isBilled = async (id: string) => (await client.call<Page>(`/bills?clientId=${id}`)).items.length === 1;
        for (const id of ids) await waitUntil(`${id} has a bill`, () => isBilled(id));
      },
    }),
    'a query with `after`': ({ client }) => ({
      services: ['office'],
      slotMs: 300,
      async call(clientId) {
        const { after } = await client.call<Written>('/bills', { clientId, count: 1 });
        assert.equal((await client.call<Page>(`/bills?clientId=${clientId}&after=${after}`)).items.length, 1);
      },
    }),
    "a row's write": ({ client }) => {
      const next = cycle(Infinity);
      return {
        services: ['fleet'],
        slotMs: 100,
        warmUps: 10,
        call: () => client.call('/positions', { courierId: 'moving', place: next() }),
      };
    },
    "a row's stream": rowStream,
    "a route's outcome": ({ client }) => ({
      services: ['trips', 'seats'],
      slotMs: 300,
      call: (seatId) => book(client, '/own-bookings', { seatId }),
    }),
    'a saga': ({ client }) => ({
      services: ['trips', 'seats'],
      slotMs: 300,
      call: (seatId) => book(client, '/bookings', { seatId }),
    }),
    "a list's item": ofSeats('/groups', { items: 2, slotMs: 300 }),
    'a child': ofSeats('/tours', { items: 1, slotMs: 300 }),
    'a reply': ({ client }) => ({
      services: ['trips'],
      slotMs: 300,
      async call(seatId) {
        await client.call('/offers', { seatId });
        await client.call(`/offers/${seatId}/take`, {});
      },
    }),
    'a reaction': ({ client }, size) => ({
      services: ['mails'],
      slotMs: 300,
      call: (readerId) => client.call('/readers', { readerId, lines: linesOf(USUAL.lines * size) }),
      verify: (ids) => untilSent(client, ids, 1),
    }),
    'a waiting command': waitingCommand,
    [IDLE]: () => ({ slotMs: 60_000, counted: 1, warmUps: 0, call: async () => undefined }),
    [BESIDE_DUMP]: waitingBesideDump,
  },
  onlyServed: [BESIDE_DUMP],
};
