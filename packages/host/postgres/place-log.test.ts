import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { newEvent } from '@tradewind/event-store/conformance/harness.ts';
import { openPostgresEventStore } from '@tradewind/event-store/postgres/store.ts';
import { startRelay } from '@tradewind/event-store/relay/relay.ts';
import { partitionForKey } from '@tradewind/log/partition.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import { openPostgresLog } from '@tradewind/log/postgres/log.ts';
import * as fc from 'fast-check';
import pg from 'pg';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { testDatabase } from '../../../test/harness/database.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { placeLog, type LogLayout } from './place-log.ts';
import { withConnection } from './with-connection.ts';

const TOPIC = 'tradewind.rooms';
const PARTITIONS = [0, 1, 2];
const PLAIN = { derivesEvents: false, agreesWithLog: true };
const NEVER = 3_600_000;

let [ofStore, ofLog] = ['', ''];
let closing: (() => Promise<unknown>)[] = [];

beforeEach(async () => {
  const [store, log] = [await testDatabase(), await testDatabase()];
  [ofStore, ofLog, closing] = [store.url, log.url, [store.drop, log.drop]];
});
afterEach(async () => {
  for (const close of closing.reverse()) await close();
});

/** Opens what one process has. Its readers never poll, so they show that each record is announced. */
async function openProcess(pollMs = NEVER, hasClaimed = false) {
  const wakeup = localWakeup();
  const log = await openPostgresLog({ url: ofLog, clock, random, wakeup, pollMs });
  await log.ensureTopics([{ name: TOPIC, partitions: PARTITIONS.length }]);
  const store = await openPostgresEventStore({
    ...{ url: ofStore, topic: TOPIC, name: 'rooms', clock, wakeup },
    onPlaced: (records) => log.announce(TOPIC, records, hasClaimed),
  });
  closing.push(log.close, store.close);
  const readAll = async () => (await Promise.all(PARTITIONS.map(readPartition))).flat();
  async function readPartition(partition: number): Promise<LogRecord[]> {
    const all: LogRecord[] = [];
    for (let page; (page = await log.read(TOPIC, partition, all.length, 7)).length > 0;) all.push(...page);
    return all;
  }
  return {
    log,
    store,
    readAll,
    place: (layout: LogLayout, service = PLAIN) =>
      placeLog({ service: 'rooms', url: ofStore, store: store.holder, log, layout })(service),
    append: (key: string, expected: number | 'any' = 'any', count = 1) => {
      const events = Array.from({ length: count }, (_, n) => newEvent(n, { partitionkey: key }));
      return store.append([{ stream: `room-${key}`, expected, events }]);
    },
    relay() {
      const ports = { outbox: store, log, tasks: { publish: async () => undefined }, wakeup, clock, random };
      const relay = startRelay({ name: 'rooms', ...ports, logger: pino({ level: 'silent' }), metrics: new Registry() });
      closing.push(relay.stop);
      return relay;
    },
    async subscribe(group: string, from: 'beginning' | 'end' = 'beginning') {
      const got: LogRecord[] = [];
      const subscription = await log.subscribe({ group, topics: [TOPIC], from }, async (all) => void got.push(...all));
      return { got, stop: () => subscription.stop() };
    },
  };
}

const inOrder = (records: LogRecord[]) => records.toSorted((a, b) => a.partition - b.partition || a.offset - b.offset);
const nameOf = ({ envelope }: LogRecord) => `${envelope.subject}@${envelope.streamversion}`;
const sql = (url: string, text: string, ...values: unknown[]) =>
  withConnection(url, async (connection) => (await connection.query({ text, values })).rows);

test('the store puts a key into the partition that Kafka would', async () => {
  await openProcess();
  const keys = await fc.sample(fc.string({ unit: 'grapheme', maxLength: 40 }), { seed: 1, numRuns: 1_000 });
  const storable = keys.filter((key) => !key.includes('\0'));
  const rows = await sql(ofStore, 'select partition_for_key(key, 251) as n from unnest($1::text[]) key', storable);
  expect(rows.map(({ n }) => n)).toEqual(storable.map((key) => partitionForKey(key, 251)));
});

test('readers get from memory what the store gives later, and the log has no copy', async () => {
  const { place, append, subscribe, readAll, store, log } = await openProcess();
  expect(await place('stores')).toBe(true);
  const { got } = await subscribe('early');
  await append('a "b" \\ ü', 0, 2);
  await Promise.allSettled([...'abcdefgh'].flatMap((key) => [append(key, 'any', 3), append(key, 9)]));
  await waitUntil('all records have come', () => got.length >= 26);

  const stored = await readAll();
  expect(inOrder(got)).toEqual(stored);
  const events = (await store.readAll(0, 100)).map(({ event }) => event);
  expect(stored.map(({ envelope }) => envelope)).toEqual(expect.arrayContaining(events));
  expect(stored.every(({ key, partition }) => partitionForKey(key, 3) === partition)).toBe(true);
  expect((await log.ends(TOPIC)).reduce((sum, { next }) => sum + next, 0)).toBe(26);
  expect([await sql(ofLog, 'table log.entries'), (await store.backlog('log')).rows]).toEqual([[], 0]);
});

test('a switch while two processes write loses nothing, and keeps offsets and the order of each stream', async () => {
  const [one, other] = [await openProcess(50), await openProcess(50)];
  one.relay();
  const { got } = await other.subscribe('follower');
  let [written, isOver] = [0, false];
  const writers = [...'abcdef'].map(async (key, at) => {
    for (let version = 0; !isOver; version += 1, written += 1)
      await (at % 2 ? one : other).append(key, at < 3 ? version : 'any');
  });
  await waitUntil('the relay has published', () => got.length > 30);
  const before = await one.readAll();
  expect(await Promise.all([one.place('stores'), other.place('stores')])).toEqual([true, true]);
  const switchedAt = written;
  await waitUntil('more is written', () => written > switchedAt + 60);
  isOver = true;
  await Promise.all(writers);

  const all = await other.readAll();
  await waitUntil('the group has read all', () => got.length >= all.length);
  expect(inOrder(got)).toEqual(all);
  expect(all).toEqual(expect.arrayContaining(before));
  const firsts = [...new Map(all.map((each) => [nameOf(each), each])).values()];
  expect(firsts).toHaveLength(written);
  for (const records of Map.groupBy(firsts, ({ key }) => key).values())
    expect(records.map(({ envelope }) => envelope.streamversion)).toEqual(records.map((_, at) => at + 1));
  expect((await one.store.backlog('log')).rows).toBe(0);
});

test('a switch that PostgreSQL aborts for a deadlock is made again', async () => {
  const { place, store } = await openProcess();
  const [gate, rival] = [new pg.Client(ofStore), new pg.Client(ofStore)];
  closing.push(
    () => gate.end(),
    () => rival.end(),
  );
  await Promise.all([gate.connect(), rival.connect()]);
  const waitsFor = (table: string) => async () =>
    (await sql(ofStore, 'select from pg_locks where relation = $1::regclass and not granted', table)).length > 0;
  await gate.query('begin; lock table outbox_log in row exclusive mode');
  await rival.query(`begin; set local deadlock_timeout = '10min'; lock table published_ahead in share mode`);
  const placing = place('stores');
  await waitUntil('the switch has locked the events', waitsFor('outbox_log'));
  const ending = rival.query('lock table events in row exclusive mode; commit');
  await waitUntil('the rival waits for the switch', waitsFor('events'));
  await gate.query('commit');
  await ending;
  expect([await placing, await store.holder.holdsLog()]).toEqual([true, true]);
});

test('groups begin at the end, lag, and seek on both sides of the switch', async () => {
  const { place, append, subscribe, relay, readAll, log } = await openProcess();
  const relaying = relay();
  await append('a');
  await waitUntil('the first event is copied', async () => (await readAll()).length === 1);
  await relaying.stop();
  await append('a');
  await place('stores');
  await clock.sleep(5);
  await append('a');
  const records = await readAll();
  expect(records.map(nameOf)).toEqual(['room-a@1', 'room-a@2', 'room-a@3']);

  const { partition } = records[0]!;
  const standing = async () => (await log.lag('late')).find((each) => each.partition === partition);
  await (await subscribe('late', 'end')).stop();
  await append('a');
  expect(await standing()).toEqual({ topic: TOPIC, partition, committed: 3, next: 4 });
  const targets = [{ time: 0 }, { time: records[2]!.at }, { time: clock.now() + NEVER }, { partition, offset: 1 }];
  const reached = [];
  for (const to of [...targets, 'end', 'beginning'] as const)
    reached.push(await log.seek('late', TOPIC, to).then(async () => (await standing())?.committed));
  expect(reached).toEqual([0, 2, 4, 1, 4, 0]);
});

test('nothing else changes a topic that a store holds', async () => {
  const { place, log } = await openProcess();
  await place('stores');
  const message = { key: 'a', envelope: { ...newEvent(), subject: 'room-a' } };
  await expect(log.publish(TOPIC, [message])).rejects.toMatchObject({ code: 'log-forbidden' });
  await expect(log.truncate(TOPIC, 0, 1)).rejects.toMatchObject({ code: 'log-forbidden' });
});

test('only new data, or a setting, ends the copies', async () => {
  const { place, append, relay, readAll } = await openProcess();
  expect([await place(undefined), await place('copies')]).toEqual([false, false]);
  expect(await place('stores', { ...PLAIN, derivesEvents: true })).toBe(false);
  expect(await place('stores', { ...PLAIN, agreesWithLog: false })).toBe(false);
  relay();
  await append('a');
  await waitUntil('the event is copied', async () => (await readAll()).length === 1);
  expect([await place('stores-if-new'), await place('stores'), await place('copies')]).toEqual([false, true, true]);
  await expect(place('stores', { ...PLAIN, derivesEvents: true })).rejects.toThrow('cannot have derivedEvents');
});

test('a switch that was interrupted is finished by the next start', async () => {
  const { place, append, readAll, log } = await openProcess();
  await log.handOver(TOPIC, new URL(ofStore).pathname.slice(1));
  await append('a');
  expect(await place(undefined)).toBe(true);
  expect((await readAll()).map(nameOf)).toEqual(['room-a@1']);
});

test('a store or a log that has gone back alone is refused', async () => {
  const { place, append, subscribe } = await openProcess();
  await place('stores-if-new');
  const { got, stop } = await subscribe('reader');
  await append('a');
  await waitUntil('the event is read', () => got.length === 1);
  await stop();
  await sql(ofStore, 'delete from events');
  await expect(place(undefined)).rejects.toThrow('rooms lacks events that others have read');
  await sql(ofLog, 'update log.partitions set store = null');
  await expect(place(undefined)).rejects.toThrow('the log is older than the store of rooms');
});

test('a reader is woken only for a record that is urgent to it, and then gets the earlier ones too', async () => {
  const [writer, reader] = [await openProcess(), await openProcess()];
  await writer.place('stores');
  const got = { own: [] as unknown[], other: [] as unknown[] };
  const isUrgent = ({ data }: LogRecord['envelope']) => (data as { n: number }).n === 1;
  for (const [group, { log }] of [
    ['own', writer],
    ['other', reader],
  ] as const)
    await log.subscribe({ group, topics: [TOPIC], isUrgent }, async (all) => {
      got[group].push(all.map(({ offset }) => offset));
    });
  const plain = await (await openProcess()).subscribe('plain');
  const allHave = (offset: number) => () => [got.own, got.other].every((batches) => batches.flat().includes(offset));
  await writer.append('a', 'any', 2);
  await waitUntil('the first fetches are over', allHave(1));
  // A fetch that follows an earlier one may take the record that is not urgent, without any wakeup. That round shows nothing.
  let lengths: unknown[] = [];
  for (let offset = 2; offset < 11 && lengths.join() !== '3,3'; offset += 3) {
    await writer.append('a');
    await waitUntil('the plain reader has the record', () => plain.got.length === offset + 1);
    await writer.append('a', 'any', 2);
    await waitUntil('both have been woken', allHave(offset + 2));
    lengths = [got.own, got.other].map((batches) => (batches.at(-1) as number[]).length);
  }
  const last = Math.max(...(got.own.flat() as number[]));
  expect([got.own.at(-1), got.other.at(-1)]).toEqual(Array(2).fill([last - 2, last - 1, last]));
});

test('a reader takes the records that are not urgent to it from the fetch of another group in its process, each once', async () => {
  const [writer, reader] = [await openProcess(), await openProcess()];
  await writer.place('stores');
  const got: number[] = [];
  await reader.log.subscribe({ group: 'saga', topics: [TOPIC], isUrgent: () => false }, async (all) => {
    got.push(...all.map(({ offset }) => offset));
  });
  await writer.log.subscribe({ group: 'other', topics: [TOPIC], isUrgent: () => false }, async () => undefined);
  await reader.subscribe('view');
  for (const count of [2, 4, 6]) {
    await writer.append('a', 'any', 2);
    await waitUntil('the records have come', () => got.length >= count);
  }
  expect(got).toEqual([0, 1, 2, 3, 4, 5]);
});

test('readers are woken although the commit that was to follow does not come', async () => {
  const { place, log, subscribe, append } = await openProcess(NEVER, true);
  await place('stores');
  await log.subscribe({ group: 'saga', topics: [TOPIC], isUrgent: () => false }, async () => undefined);
  const { got } = await subscribe('view');
  for (const count of [1, 2, 3]) {
    await append('a');
    await waitUntil('the record has come', () => got.length === count);
  }
  expect(got.map(nameOf)).toEqual(['room-a@1', 'room-a@2', 'room-a@3']);
});

/** Appends in a transaction that stays open, as one does that waits for its flush. */
async function appendAndWait({ store }: Awaited<ReturnType<typeof openProcess>>, stream: string, key = 'a') {
  const connection = new pg.Client(ofStore).on('error', () => undefined);
  await connection.connect();
  await connection.query('begin');
  const [written, ending] = [Promise.withResolvers<void>(), Promise.withResolvers<'commit' | 'kill'>()];
  async function commit() {
    written.resolve();
    await connection.query(
      (await ending.promise) === 'commit' ? 'commit' : 'select pg_terminate_backend(pg_backend_pid())',
    );
  }
  const events = [0, 1].map((n) => newEvent(n, { partitionkey: key }));
  const appending = store.append([{ stream, expected: 'any', events }], { transaction: { connection, commit } });
  await Promise.race([written.promise, appending]);
  return async (how: 'commit' | 'kill') => {
    ending.resolve(how);
    await appending.catch((error: unknown) => expect([how, error]).toEqual(['kill', error]));
    await connection.end();
  };
}

test('an append overtakes an open one, and the log shows its event once that one is committed', async () => {
  const one = await openProcess(50);
  await one.place('stores');
  const { got } = await one.subscribe('reader');
  const end = await appendAndWait(one, 'slow');
  await one.append('a', 0);
  await one.append('a');
  await one.store.acquireLease('tasks', 'relay', 1_000);
  const ends = (await one.log.ends(TOPIC)).map(({ next }) => next);
  expect([await one.readAll(), ends, (await one.store.backlog('log')).rows]).toEqual([[], [0, 0, 0], 2]);
  await end('commit');
  await waitUntil('all records have come', () => got.length === 4);
  expect(got.map(nameOf)).toEqual(['slow@1', 'slow@2', 'room-a@1', 'room-a@2']);
});

test.each(['a lease', 'a scan', 'a large append'] as const)(
  '%s closes the gap that a killed append has left',
  async (by) => {
    const one = await openProcess();
    await one.place('stores');
    const end = await appendAndWait(one, 'killed');
    await one.append('a', 0, 3);
    await end('kill');
    expect(await one.readAll()).toEqual([]);
    const closers = {
      'a lease': () => one.store.acquireLease('tasks', 'relay', 1_000),
      'a scan': () => one.store.scan('log', 0, 1),
      'a large append': () => one.append('a', 'any', 300),
    };
    await waitUntil('the gap is closed', () =>
      closers[by]().then(async () => (await one.store.backlog('log')).rows === 0),
    );
    const records = await one.readAll();
    expect(records).toHaveLength(by === 'a large append' ? 303 : 3);
    expect(records.map((each) => [each.offset, nameOf(each)])).toEqual(
      records.map((_, at) => [at, `room-a@${at + 1}`]),
    );
  },
);

test('a hole that retention has made below its cut is no gap', async () => {
  const one = await openProcess();
  await one.place('stores');
  const end = await appendAndWait(one, 'expired');
  await one.append('a');
  await end('commit');
  await one.store.append([], { levels: [{ name: 'store:deleted:expiry', expected: 0, data: { firsts: [2, 2, 2] } }] });
  await one.store.remove!({ streams: [{ stream: 'expired', version: 2 }] });
  await one.append('a');
  const records = await one.log.read(TOPIC, partitionForKey('a', 3), 0, 9);
  expect(records.map((each) => [each.offset, nameOf(each)])).toEqual([
    [2, 'room-a@1'],
    [3, 'room-a@2'],
  ]);
});

/** Plays appends that are held up or killed at random. @returns what two readers got, and what the store has in the end */
async function playOverlaps(plant?: (definition: string) => string) {
  const [one, other] = [await openProcess(50), await openProcess(50)];
  await one.place('stores');
  const [view] = await sql(ofStore, `select pg_get_viewdef('log_records') as text`);
  if (plant) await sql(ofStore, `create or replace view log_records as ${plant(view!.text)}`);
  one.relay();
  const readers = [await one.subscribe('one'), await other.subscribe('other')];
  const act = fc.record({
    key: fc.constantFrom(...'abcd'),
    how: fc.constantFrom('quick', 'quick', 'commit', 'kill'),
    ms: fc.nat(40),
  });
  await Promise.all(
    [one, other, one, other].map(async (own, seed) => {
      for (const [at, { key, how, ms }] of (await fc.sample(act, { seed, numRuns: 40 })).entries())
        if (how === 'quick') await own.append(`${key}${at % 2}`, 'any', 1 + (ms % 3));
        else await appendAndWait(own, `room-${key}0`, `${key}0`).then((end) => clock.sleep(ms).then(() => end(how)));
    }),
  );
  await waitUntil('no gap is left', async () => (await one.store.backlog('log')).rows === 0);
  const lags = async () => [...(await one.log.lag('one')), ...(await one.log.lag('other'))];
  await waitUntil('the readers are at the end', async () =>
    (await lags()).every((each) => each.committed >= each.next),
  );
  const stored = await sql(
    ofStore,
    `select concat(row_number() over (partition by log_partition order by log_offset) - 1, ' ', stream, '@',
      row_number() over (partition by stream order by log_offset)) as line from events order by log_partition, log_offset`,
  );
  const seen = readers.map(({ got }) =>
    got.toSorted((a, b) => a.partition - b.partition).map((each) => `${each.offset} ${nameOf(each)}`),
  );
  return { seen, expected: readers.map(() => stored.map(({ line }) => line)) };
}

test("among held-up and killed appends, each reader gets every event once, in its stream's order, with dense offsets", async () => {
  const { seen, expected } = await playOverlaps();
  expect(seen).toEqual(expected);
  expect(seen[0]!.length).toBeGreaterThan(150);
}, 60_000);

test('that play finds a log which shows the events behind a gap', async () => {
  const { seen, expected } = await playOverlaps((view) => view.replace('log_gap IS NULL', 'true'));
  expect(seen).not.toEqual(expected);
}, 60_000);
