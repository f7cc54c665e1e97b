import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import type { Stoppable } from '@tradewind/chassis/service.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { localWakeup, type Wakeup } from '@tradewind/chassis/wakeup.ts';
import type pg from 'pg';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { connectTo, testDatabase } from '../../../test/harness/database.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { newEvent, task, TOPIC, waiting } from '../conformance/harness.ts';
import { relayConformance } from '../conformance/relay.conformance.ts';
import { outboxChannel, type Outbox } from '../outbox.ts';
import type { EventStore } from '../port.ts';
import { startRelay, type RelayOptions } from '../relay/relay.ts';
import { openPostgresEventStore } from './store.ts';

/** The wait is shorter than any scan that a test has put off. */
const SOON = { withinMs: 30_000, everyMs: 10 };

let database: { url: string; drop(): Promise<void> };
let admin: pg.Client;

beforeAll(async () => {
  database = await testDatabase();
  admin = await connectTo(database.url);
});

afterAll(async () => {
  await admin.end();
  await database.drop();
});

function open(wakeup: Wakeup): Promise<EventStore & Outbox> {
  return openPostgresEventStore({ url: database.url, topic: TOPIC, name: 'test', clock: systemClock, wakeup });
}

/** Starts a relay, and records each event that it sends to the log as its stream and version. */
function relayOf(
  store: Outbox,
  wakeup: Wakeup,
  settings: NonNullable<RelayOptions['settings']>,
): { relay: Stoppable; sent: string[] } {
  const sent: string[] = [];
  const relay = startRelay({
    name: 'test',
    outbox: store,
    wakeup,
    clock: systemClock,
    random: seededRandom(2),
    metrics: new Registry(),
    logger: pino({ level: 'silent' }),
    log: {
      async publish(_topic, messages) {
        sent.push(...messages.map(({ envelope }) => `${envelope.subject}@${envelope.streamversion}`));
        return [];
      },
    },
    tasks: { publish: async () => undefined },
    settings,
  });
  return { relay, sent };
}

/**
 * Inserts a stream's first event in an open transaction. It gets its position now, and is visible once `admin` commits.
 */
async function insertWithoutCommit(stream: string): Promise<void> {
  await admin.query('begin');
  await admin.query(
    `with stored as (insert into events (stream, version, envelope) values ($1, 1, $2) returning position)
    insert into outbox_log (id) select position from stored where begin_append('{}')`,
    [stream, JSON.stringify(newEvent())],
  );
}

afterEach(async () => {
  await admin.query('delete from events; delete from outbox_log; delete from outbox_tasks; delete from relay_leases');
});

relayConformance('PostgreSQL', async (wakeup) => {
  const store = await open(wakeup);
  return {
    store,
    clock: systemClock,
    close: () => store.close(),
  };
});

test.each([
  ['soon after', { trailMs: 60_000, fullScanMs: 3_600_000 }, 50],
  ['so long after that only a scan from the beginning finds it', { trailMs: 50, fullScanMs: 700 }, 300],
])('an event with a lower place that is committed %s is published', async (_, times, afterMs) => {
  const wakeup = localWakeup();
  const store = await open(wakeup);
  const { relay, sent } = relayOf(store, wakeup, { ttlMs: 2_000, pollMs: 20, batch: 10, ...times });
  await store.append([{ stream: 'first', expected: 'any', events: [newEvent()] }]);
  await insertWithoutCommit('late');
  for (let n = 0; n < 15; n += 1) {
    await store.append([{ stream: `early-${n}`, expected: 'any', events: [newEvent()] }]);
    await systemClock.sleep(afterMs / 15);
  }
  while ((await waiting(store, 'log')).length > 0) await systemClock.sleep(10);
  expect(sent).toContain('early-14@1');
  await admin.query('commit');
  await waitUntil('the late event is published', () => sent.includes('late@1'), SOON);
  await relay.stop();
  await store.close();
});

test('what another process commits is published at once, not when it is looked for', async () => {
  const [mine, others] = [localWakeup(), localWakeup()];
  const store = await open(mine);
  const { relay, sent } = relayOf(store, mine, { pollMs: 3_600_000 });
  await store.append([{ stream: 'mine', expected: 0, events: [newEvent()] }]);
  // After this first publish, the relay is driven only by wakeups.
  while (sent.length === 0) await systemClock.sleep(5);
  const other = await open(others);
  for (let n = 0; sent.length === 1; n += 1) {
    // Appends go on until the two processes have discovered each other.
    await other.append([{ stream: `other-${n}`, expected: 0, events: [newEvent()] }]);
    await systemClock.sleep(20);
  }
  await other.append([{ stream: 'last', expected: 0, events: [newEvent()] }]);
  while (!sent.includes('last@1')) await systemClock.sleep(5);
  await relay.stop();
  await Promise.all([store.close(), other.close()]);
});

test('other processes get hints about the lanes that the relay here does not lead, and no others', async () => {
  const [mine, others] = [localWakeup(), localWakeup()];
  const [store, other] = [await open(mine), await open(others)];
  const hints: string[] = [];
  for (const lane of ['log', 'tasks'] as const) others.listen(outboxChannel('test', lane), () => hints.push(lane));
  let written = 0;
  const write = () =>
    store.append([{ stream: `told-${(written += 1)}`, expected: 0, events: [newEvent()] }], { tasks: [task(1)] });
  const expectHintsOfAppend = async (lanes: string[]) => {
    hints.length = 0;
    await write();
    await waitUntil('the hints have come', () => lanes.every((lane) => hints.includes(lane)), SOON);
    await systemClock.sleep(100); // A hint too many would come in this time.
    expect([...new Set(hints)].sort()).toEqual(lanes);
  };
  for (let asked = 0; hints.length === 0; asked += 1) {
    // Some polls are needed until the two processes have discovered each other.
    expect(asked).toBeLessThan(500);
    await write();
    await systemClock.sleep(20);
  }
  await expectHintsOfAppend(['log', 'tasks']);
  const epoch = await store.acquireLease('log', 'here', 60_000);
  await expectHintsOfAppend(['tasks']);
  expect(await other.acquireLease('log', 'there', 60_000)).toBeUndefined();
  expect(await store.removePublished('log', epoch! + 1, [])).toBe(false); // A relay that has lost its lease is told so.
  await expectHintsOfAppend(['log', 'tasks']);
  await store.acquireLease('log', 'here', 60_000);
  await expectHintsOfAppend(['tasks']);
  await store.releaseLease('log', 'here');
  await expectHintsOfAppend(['log', 'tasks']);
  await other.acquireLease('log', 'there', 60_000);
  expect(await store.acquireLease('log', 'here', 60_000)).toBeUndefined();
  await expectHintsOfAppend(['log', 'tasks']);
  await Promise.all([store.close(), other.close()]);
});

test('an event of a stream is published before the next of that stream, however late it was committed', async () => {
  const wakeup = localWakeup();
  const store = await open(wakeup);
  const { relay, sent } = relayOf(store, wakeup, { ttlMs: 2_000, pollMs: 20, trailMs: 50, fullScanMs: 3_600_000 });
  await store.append([{ stream: 'first', expected: 'any', events: [newEvent()] }]);
  await insertWithoutCommit('late');
  for (let n = 0; n < 10; n += 1) {
    await store.append([{ stream: `early-${n}`, expected: 'any', events: [newEvent()] }]);
    await systemClock.sleep(20);
  }
  while (!sent.includes('early-9@1')) await systemClock.sleep(10);
  await admin.query('commit');
  await store.append([{ stream: 'late', expected: 1, events: [newEvent()] }]);
  await waitUntil('the next event is published', () => sent.includes('late@2'), SOON);
  expect(sent.filter((each) => each.startsWith('late'))).toEqual(['late@1', 'late@2']);
  await relay.stop();
  await store.close();
});

test.each([
  ['log', `insert into events (stream, version, envelope) values ('open', 1, $1) returning position::int as place`],
  [
    'tasks',
    `insert into outbox_tasks (exchange, routing_key, envelope) values ('e', 'k', $1) returning id::int as place`,
  ],
] as const)(
  'the high-water mark of the %s lane stays below the positions of an open transaction',
  async (lane, insert) => {
    const store = await open(localWakeup());
    await admin.query('begin');
    const {
      rows: [given],
    } = await admin.query<{ place: number }>(insert, [JSON.stringify(newEvent())]);
    const polls: number[] = [];
    for (let n = 0; n < 5; n += 1) polls.push(await store.highWaterMark(lane));
    expect(Math.max(...polls)).toBeLessThan(given!.place);
    await admin.query('rollback');
    for (let n = 0; n < 3; n += 1) polls.push(await store.highWaterMark(lane));
    expect(polls.at(-1)).toBe(given!.place);
    await store.close();
  },
);

test('a lease that a clock gave which was hours ahead is free', async () => {
  const store = await open(localWakeup());
  const first = await store.acquireLease('log', 'dead', 2_000);
  expect(await store.acquireLease('log', 'next', 2_000)).toBeUndefined();
  await admin.query(`update relay_leases set expires_at = expires_at + interval '3 hours'`);
  expect(await store.acquireLease('log', 'next', 2_000)).toBe(first! + 1);
  await store.close();
});
