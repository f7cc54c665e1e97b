import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import pg from 'pg';
import { testDatabase } from '../../../test/harness/database.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { newEvent, newEvents, task, TOPIC, waiting } from '../conformance/harness.ts';
import type { Outbox } from '../outbox.ts';
import type { EventStore } from '../port.ts';
import { openPostgresEventStore } from './store.ts';

/** Simplified versions of the statements that relays of 0.1.0 and 0.2.0 send. */
const RELEASED = {
  lead: `update relay_leases set holder = 'released', epoch = epoch + 1, expires_at = '-infinity' returning epoch`,
  step: `
    with leader as materialized (select from relay_leases where lane = 'log' and epoch = $1 for share),
    removed as (delete from outbox_log where id = any($2::bigint[]) and exists (select from leader))
    select o.id, e.stream || '@' || e.version as name from outbox_log o join events e on e.position = o.id
    where o.id <> all($2::bigint[]) order by o.id`,
  append: `
    with stored as (insert into events (stream, version, envelope) values ($1, $2, '{}') returning position)
    insert into outbox_log (id) select position from stored`,
};

let database: { url: string; drop(): Promise<void> };
let admin: pg.Client;
/** Keeps a transaction open. */
let slow: pg.Client;
let store: EventStore & Outbox;
let epoch: number;

beforeAll(async () => {
  database = await testDatabase();
  store = await openPostgresEventStore({ url: database.url, topic: TOPIC, name: 'test', clock, notify: false });
  admin = new pg.Client({ connectionString: database.url });
  slow = new pg.Client({ connectionString: database.url });
  await Promise.all([admin.connect(), slow.connect()]);
});

beforeEach(lead);

afterEach(async () => {
  await slow.query('rollback');
  await admin.query('delete from events; delete from outbox_log; update relay_mode set allows_position = true');
  await admin.query(RELEASED.lead);
});

afterAll(async () => {
  await Promise.all([store.close(), admin.end(), slow.end()]);
  await database.drop();
});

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

async function scanAsReleased(): Promise<string[]> {
  return (await admin.query<{ name: string }>(RELEASED.step, [null, []])).rows.map(({ name }) => name);
}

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

describe('beside a released relay', () => {
  test('the commit that gives it the lease gives rows to exactly the events that wait, and to all later ones', async () => {
    await append('refused');
    await append('a');
    await publish('refused');
    await append('b');
    await admin.query(RELEASED.lead);
    await append('single', 0);
    await append('grouped');
    expect(await scanAsReleased()).toEqual(['refused@1', 'b@1', 'single@1', 'grouped@1']);
    expect(await store.removePublished('log', epoch, [])).toBe(false);
  });

  test('an append that is open when it takes the lease gets a row too', async () => {
    await appendWithoutCommit('late');
    await appendAndPublish('a');
    await expect(admin.query(RELEASED.lead)).rejects.toMatchObject({ code: '55P03' });
    const led = waitUntil('it leads', () => admin.query(RELEASED.lead).then(Boolean, () => false));
    await slow.query('commit');
    await led;
    expect(await scanAsReleased()).toEqual(['late@1']);
  });

  test('a relay that takes the lease back publishes what it left, and nothing that it published', async () => {
    const [released] = (await admin.query<{ epoch: number }>(RELEASED.lead)).rows;
    await append('a');
    await admin.query(RELEASED.step, [released?.epoch, (await waiting(store, 'log')).map(({ id }) => id)]);
    await appendWithoutCommit('late');
    await append('b');
    await lead();
    await append('b');
    expect(await waitingNames()).toEqual(['b@1', 'b@2']);
    await publish();
    await slow.query('commit');
    expect(await waitingNames()).toEqual(['late@1']);
  });

  test('once it has lost the lease, it cannot scan the rows that released processes still write', async () => {
    await append('a');
    await admin.query(RELEASED.append, ['a', 2]);
    await expect(scanAsReleased()).rejects.toThrow('a relay of a later release leads');
    expect(await waitingNames()).toEqual(['a@1', 'a@2']);
    await publish();
    expect(await kept()).toEqual(NOTHING);
  });

  test('an operator can ask for rows, which holds from the next renewal of the lease', async () => {
    await append('a');
    await admin.query('update relay_mode set allows_position = false');
    await lead();
    await append('b');
    expect(await scanAsReleased()).toEqual(['a@1', 'b@1']);
    await publish();
    expect(await waitingNames()).toEqual([]);
  });
});
