import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import type pg from 'pg';
import { connectTo, testDatabase } from '../../../test/harness/database.ts';
import { newEvent, newEvents, task, TOPIC, waiting } from '../conformance/harness.ts';
import type { Outbox } from '../outbox.ts';
import type { EventStore } from '../port.ts';
import { openPostgresEventStore } from './store.ts';

let database: { url: string; drop(): Promise<void> };
let admin: pg.Client;
/** Keeps a transaction open. */
let slow: pg.Client;
let store: EventStore & Outbox;
let epoch: number;

beforeAll(async () => {
  database = await testDatabase();
  store = await openPostgresEventStore({ url: database.url, topic: TOPIC, name: 'test', clock, notify: false });
  [admin, slow] = await Promise.all([connectTo(database.url), connectTo(database.url)]);
});

beforeEach(lead);

afterEach(async () => {
  await slow.query('rollback');
  await admin.query('delete from events; delete from outbox_log');
  await forgetPosition();
});

afterAll(async () => {
  await Promise.all([store.close(), admin.end(), slow.end()]);
  await database.drop();
});

/** Leaves the store as a new one is, or one of the first formats: without a position. */
async function forgetPosition(): Promise<void> {
  await admin.query(`
    delete from published_ahead; update relay_mode set follows_position = false;
    update relay_position set position = null, ahead = '{}', awaited = null, writers = '{}'`);
}

async function lead(): Promise<void> {
  epoch = (await store.acquireLease('log', 'today', 60_000))!;
}

/** Appends an event, and a task that leaves a gap in the positions of events. */
async function append(stream: string, expected: number | 'any' = 'any'): Promise<void> {
  await store.append([{ stream, expected, events: [newEvent()] }], { tasks: [task(1)] });
}

async function appendWithoutCommit(stream: string): Promise<void> {
  await slow.query('begin');
  await slow.query(
    `with stored as (
      insert into events (stream, version, envelope) select $1, 1, '{}' from (select begin_append('{}')) locks returning position)
    insert into outbox_log (id) select position from stored where begin_append('{}')`,
    [stream],
  );
}

async function waitingNames(): Promise<string[]> {
  const rows = await waiting(store, 'log');
  const named = await admin.query<{ id: number }>('select id::int from waiting_events(0, null) id');
  expect(named.rows).toEqual(rows.map(({ id }) => ({ id })));
  return rows.map(({ envelope }) => `${envelope.subject}@${envelope.streamversion}`);
}

async function publish(except?: string): Promise<void> {
  const rows = (await waiting(store, 'log')).filter(({ envelope }) => envelope.subject !== except);
  await remove(rows.map(({ id }) => id));
}

/**
 * Removes published events from the outbox. The position moves only after many events, so the page is filled up with
 * ids that no event has.
 */
async function remove(ids: number[]): Promise<void> {
  expect(await store.removePublished('log', epoch, [...ids, ...Array<number>(100).fill(0)])).toBe(true);
}

async function appendAndPublish(...streams: string[]): Promise<void> {
  for (const stream of streams) {
    await append(stream);
    await publish();
  }
}

/**
 * Counts the entries that track single events besides the relay's position: outbox rows, and ids noted as published.
 */
async function kept(): Promise<unknown> {
  const { rows } = await admin.query(`
    select (select count(*)::int from outbox_log) as rows, cardinality(ahead) as ahead,
      (select count(*)::int from published_ahead) as spilled from relay_position`);
  return rows[0];
}
const NOTHING = { rows: 0, ahead: 0, spilled: 0 };

describe('the position of the relay', () => {
  test('events get no rows, whichever statement appends them', async () => {
    await append('single', 0);
    await append('grouped');
    expect(await kept()).toEqual(NOTHING);
    expect(await waitingNames()).toEqual(['single@1', 'grouped@1']);
    await publish();
    expect(await kept()).toEqual(NOTHING);
    expect(await waitingNames()).toEqual([]);
  });

  test('small pages are listed beside it, until it moves past them all', async () => {
    const publishPage = async () => {
      await store.append([{ stream: 's', expected: 'any', events: newEvents(30) }], { tasks: [task(1)] });
      const ids = (await waiting(store, 'log')).map(({ id }) => id);
      await store.removePublished('log', epoch, ids);
      expect(await waitingNames()).toEqual([]);
      return kept();
    };
    expect(await publishPage()).toEqual({ ...NOTHING, ahead: 30 });
    expect(await publishPage()).toEqual({ ...NOTHING, ahead: 60 });
    expect(await publishPage()).toEqual(NOTHING);
  });

  test.each([
    ['commit', ['late@1']],
    ['rollback', []],
  ])('it waits for the %s of an open append, while later events are published', async (end, expected) => {
    await appendWithoutCommit('late');
    await appendAndPublish('a', 'b', 'c');
    expect(await store.backlog('log')).toEqual({ rows: 0, oldestMs: 0 });
    await slow.query(end);
    expect(await waitingNames()).toEqual(expected);
    await appendAndPublish('d');
    expect(await kept()).toEqual(NOTHING);
  });

  test('an event that commits between a scan and the removal of that page still waits', async () => {
    await appendWithoutCommit('late');
    await append('a');
    const ids = (await waiting(store, 'log')).map(({ id }) => id);
    await slow.query('commit');
    await remove(ids);
    expect(await waitingNames()).toEqual(['late@1']);
  });

  test('it moves on although some append is always open, and never past one', async () => {
    for (let n = 0; n < 5; n += 1) {
      await appendWithoutCommit(`late-${n}`);
      await appendAndPublish('a');
      await slow.query('commit');
      expect(await waitingNames()).toEqual([`late-${n}@1`]);
    }
    expect(await kept()).toEqual({ ...NOTHING, ahead: 1 });
  });

  test('an append that stays open for thousands of events does not make the row of the position grow', async () => {
    await appendWithoutCommit('late');
    await store.append([{ stream: 'many', expected: 0, events: newEvents(1_100) }]);
    await publish();
    await appendAndPublish('a');
    expect(await kept()).toEqual({ rows: 0, ahead: 2, spilled: 1_100 });
    await slow.query('commit');
    expect(await waitingNames()).toEqual(['late@1']);
    await publish();
    expect(await kept()).toEqual(NOTHING);
  });

  test('a transaction that reads events and writes elsewhere, as long as it likes, does not hold it back', async () => {
    await slow.query(`begin isolation level repeatable read; select from events; insert into timers values ('t', 1)`);
    await appendAndPublish('a', 'b');
    expect(await kept()).toEqual(NOTHING);
  });

  test('it does not move to an id that no event has, as after a failover that lost commits', async () => {
    await store.removePublished('log', epoch, [1e9]);
    await remove([1e9]);
    await append('a');
    expect(await waitingNames()).toEqual(['a@1']);
  });
});

test('a store without a position gives its events rows, which the first relay publishes with those after them', async () => {
  await forgetPosition();
  await append('a');
  await appendWithoutCommit('late');
  await append('b');
  await lead();
  await append('b');
  expect(await kept()).toEqual({ ...NOTHING, rows: 2 });
  expect(await waitingNames()).toEqual(['a@1', 'b@1', 'b@2']);
  await publish();
  await slow.query('commit');
  expect(await waitingNames()).toEqual(['late@1']);
});
