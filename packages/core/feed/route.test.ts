import { afterAll, describe, expect, test } from '@jest/globals';
import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { memoryLog } from '@tradewind/log/memory/log.ts';
import { logErrors, type Log, type Message } from '@tradewind/log/port.ts';
import { openPostgresLog } from '@tradewind/log/postgres/log.ts';
import { contract } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { versions } from '@tradewind/messages/versions.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { z } from 'zod';
import { connectTo, testDatabase } from '../../../test/harness/database.ts';
import { part } from '../parts/custom.ts';
import { service } from '../services/service.ts';
import { createFeedCursor } from './cursor.ts';
import { createFeed } from './route.ts';

const TOPIC = 'tradewind.shelves';
const [LENT, RETURNED] = [`${TOPIC}.lent`, `${TOPIC}.returned`];
const loan = z.object({ bookId: z.string() });
const shelves = contract('shelves', {
  events: {
    Lent: versions(loan)
      .next(loan.extend({ days: z.int() }), ({ bookId }) => ({ bookId: bookId.trim(), days: 14 }))
      .next(loan.extend({ weeks: z.int() }), ({ bookId, days }) => ({ bookId, weeks: days / 7 })),
    Returned: loan,
  },
});
const declared = service(shelves, [part({ create: () => ({}) })]);

function message(id: string, { key = id, type = `${RETURNED}.v1`, data = { bookId: key } as unknown } = {}): Message {
  const lineage = { correlationid: key, causationid: id, partitionkey: key, subject: key };
  const time = '2026-01-01T00:00:00.000Z';
  const fixed = { specversion: '1.0', source: '/tradewind/shelves', datacontenttype: 'application/json' } as const;
  return { key, envelope: { ...fixed, ...lineage, id, type, time, data } };
}

interface Page {
  status: number;
  events: Envelope[];
  nextCursor: string;
  more: boolean;
  code?: string;
  detail?: string;
}

function serve(log: Log) {
  const { routes = [], problems = {} } = createFeed(declared, log);
  const runtime = { clock, random, logger: pino({ level: 'silent' }), metrics: new Registry() };
  const handler = createServiceHandler({ name: 'shelves', routes, problems }, runtime);
  return async (query = '', caller = 'listener:lena'): Promise<Page> => {
    const request = { method: 'GET', path: `/log/shelves?${query}`, headers: { 'x-caller': caller } };
    const { status, body } = await handler({ ...request, body: Buffer.alloc(0) });
    return { ...(JSON.parse(body.toString()) as Page), status };
  };
}

async function inMemory(messages: Message[] = []): Promise<Log> {
  const log = memoryLog({ clock });
  await log.ensureTopics([{ name: TOPIC, partitions: 4 }]);
  await log.publish(TOPIC, messages);
  return log;
}

const idsOf = ({ events }: Pick<Page, 'events'>) => events.map(({ id }) => id);

test('events come in their newest version, in the version that a reader names, or as they were written', async () => {
  const get = serve(
    await inMemory([
      message('1', { key: 'b', type: `${LENT}.v1` }),
      message('2', { key: 'b' }),
      message('3', { key: 'b', type: `${LENT}.v3`, data: { bookId: 'b', weeks: 1 } }),
    ]),
  );
  const read = async (query: string) => (await get(query)).events.map(({ type, data }) => [type.slice(-7), data]);
  const newest = ['lent.v3', { bookId: 'b', weeks: 1 }];
  expect(await read(`type=${LENT}`)).toEqual([['lent.v3', { bookId: 'b', weeks: 2 }], newest]);
  expect(await read(`type=${LENT}.v2`)).toEqual([['lent.v2', { bookId: 'b', days: 14 }], newest]);
  expect(await read(`type=${LENT}&upcast=false`)).toEqual([['lent.v1', { bookId: 'b' }], newest]);
  expect(await read(`type=${LENT},${RETURNED}`)).toEqual(await read(''));
  expect(await read(`type=${LENT}&type=${RETURNED}`)).toHaveLength(3);
});

test('an event of an unknown type or version, or one that its upcaster fails on, comes as it was written', async () => {
  const odd = [
    message('1', { key: 'b', type: `${TOPIC}.burnt.v1` }),
    message('2', { key: 'b', type: `${LENT}.v4` }),
    message('3', { key: 'b', type: `${LENT}.v1`, data: {} }),
  ];
  expect((await serve(await inMemory(odd))()).events).toEqual(odd.map(({ envelope }) => envelope));
});

test('a reader of a rare type gets past what it does not want, page by page', async () => {
  const others = Array.from({ length: 10_500 }, (_, n) => message(`${n}`, { key: 'b' }));
  const get = serve(await inMemory([...others, message('rare', { key: 'b', type: `${LENT}.v1` })]));
  const first = await get(`type=${LENT}`);
  expect(first).toMatchObject({ events: [], more: true });
  expect(await get(`type=${LENT}&cursor=${first.nextCursor}`)).toMatchObject({ events: [{ id: 'rare' }], more: false });
});

test('a page ends at 250 KB, and an event that is larger has a page of its own', async () => {
  const sized = (id: string, length: number) => message(id, { key: 'b', data: 'ü'.repeat(length / 2) });
  const get = serve(await inMemory([sized('1', 150_000), sized('2', 150_000), sized('3', 600_000), sized('4', 10)]));
  const pages = [await get()];
  while (pages.at(-1)!.more) pages.push(await get(`cursor=${pages.at(-1)!.nextCursor}`));
  expect(pages.map(idsOf)).toEqual([['1'], ['2'], ['3'], ['4']]);
});

test('from=end gives what is published later, and counts only without a cursor', async () => {
  const log = await inMemory([message('old')]);
  const get = serve(log);
  const { events, nextCursor } = await get('from=end');
  await log.publish(TOPIC, [message('new')]);
  expect([events, idsOf(await get(`from=end&cursor=${nextCursor}`))]).toEqual([[], ['new']]);
});

test('a partition that is newer than the cursor is read from its beginning', async () => {
  const get = serve(await inMemory(Array.from({ length: 20 }, (_, n) => message(`${n}`))));
  expect((await get(`cursor=${createFeedCursor('shelves').encode([0, 0])}`)).events).toHaveLength(20);
});

test('a cursor that retention has passed is refused, also when that happens during the read', async () => {
  const log = await inMemory([message('1', { key: 'b' }), message('2', { key: 'b' })]);
  let deleted = false;
  const get = serve({
    ...log,
    ends: async (topic) => (await log.ends(topic)).map((each) => ({ ...each, first: deleted && each.next ? 1 : 0 })),
    read(topic, partition, from, limit) {
      deleted = true;
      return log.read(topic, partition, Math.max(1, from), limit);
    },
  });
  const query = `cursor=${createFeedCursor('shelves').encode([0, 0, 0, 0])}`;
  expect([(await get(query)).code, (await get(query)).code]).toEqual(['cursor-gone', 'cursor-gone']);
  expect(idsOf(await get())).toEqual(['2']);
});

test.each([
  ['cursor=nonsense', 422, 'cursor-invalid'],
  [`cursor=${createFeedCursor('fees').encode([0, 0, 0, 0])}`, 422, 'cursor-invalid'],
  [`cursor=${createFeedCursor('shelves').encode([0, 7, 0, 0])}`, 410, 'cursor-gone'],
  [`cursor=${createFeedCursor('shelves').encode([0, 0, 0, 0, 0])}`, 410, 'cursor-gone'],
  ['type=Lent', 422, 'request-invalid'],
  [`type=${LENT}.v4`, 422, 'request-invalid'],
  ['limit=501', 422, 'request-invalid'],
  ['wait=31', 422, 'request-invalid'],
  ['after=1', 422, 'request-invalid'],
])('%s is refused with %i %s', async (query, status, code) => {
  expect(await serve(await inMemory())(query)).toMatchObject({ status, code });
});

test('a customer may not read the log', async () => {
  expect((await serve(await inMemory())('', 'customer:c-1')).status).toBe(403);
});

test('a service without the right to read its topic says so', async () => {
  const get = serve({ ...(await inMemory()), ends: () => Promise.reject(logErrors.error('log-forbidden')) });
  expect(await get()).toMatchObject({ status: 503, detail: expect.stringContaining(`read the topic ${TOPIC}`) });
});

describe('on PostgreSQL', () => {
  const logs: Log[] = [];
  let database: Awaited<ReturnType<typeof testDatabase>> | undefined;
  afterAll(async () => {
    await Promise.all(logs.map((log) => log.close()));
    await database?.drop();
  });

  test('a reader that changes between replicas misses nothing while writers race and connections are cut', async () => {
    const { url } = (database = await testDatabase());
    while (logs.length < 3) logs.push(await openPostgresLog({ url, clock, random, wakeup: localWakeup() }));
    await logs[0]!.ensureTopics([{ name: TOPIC, partitions: 4 }]);
    const admin = await connectTo(url);
    // Some transactions commit long after they got their offsets.
    await admin.query(`
      create function dawdle() returns trigger language plpgsql as $$
        begin if new.record_offset % 40 = 7 then perform pg_sleep(0.03); end if; return null; end $$;
      create trigger dawdle after insert on log.entries for each row execute function dawdle()`);
    const cut = () =>
      admin.query(
        'select pg_terminate_backend(pid) from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid()',
      );
    const write = async (log: Log, writer: number) => {
      for (let n = 0; n < 100; n += 1) {
        if (writer === 0 && n % 40 === 20) await cut();
        const one = [message(`${writer}-${n}`, { key: `${writer}-${n % 5}` })];
        while (!(await log.publish(TOPIC, one).catch(() => false))) await clock.sleep(10);
      }
    };
    let written = false;
    const writing = Promise.all([...logs, ...logs].map(write)).finally(() => (written = true));
    const [replicas, seeded, read] = [logs.map(serve), seededRandom(1), [] as Envelope[]];
    for (let cursor = '', done = false; !done;) {
      const wasWritten = written;
      const page = await replicas[Math.floor(seeded.next() * 3)]!(
        `limit=${1 + Math.floor(seeded.next() * 20)}${cursor}`,
      );
      expect([200, 503]).toContain(page.status);
      // One response in ten is dropped, as if the network had lost it.
      if (page.status !== 200 || seeded.next() < 0.1) continue;
      read.push(...page.events);
      [cursor, done] = [`&cursor=${page.nextCursor}`, wasWritten && !page.more];
    }
    await Promise.all([writing, admin.end()]);
    const stored = await Promise.all([0, 1, 2, 3].map((partition) => logs[0]!.read(TOPIC, partition, 0, 10_000)));
    const byKey = (events: Envelope[]) => Object.groupBy(events, ({ partitionkey }) => partitionkey);
    expect(byKey(read)).toEqual(byKey(stored.flat().map(({ envelope }) => envelope)));
    expect(new Set(idsOf({ events: read })).size).toBe(600);
  });
});
