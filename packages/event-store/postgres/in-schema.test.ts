import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { withParameters } from '@tradewind/chassis/postgres/hosts.ts';
import { SharedPool } from '@tradewind/chassis/postgres/shared/pool.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import type pg from 'pg';
import { connectTo, testDatabase } from '../../../test/harness/database.ts';
import { eventStoreConformance } from '../conformance/event-store.conformance.ts';
import { newEvent, TOPIC } from '../conformance/harness.ts';
import { migrate } from './migrate.ts';
import { openPostgresEventStore } from './store.ts';

const TABLES =
  'events outbox_log outbox_tasks inbox answers timers snapshots tombstones levels relay_leases pinned_partitions backlog backlog_lines backlog_queues';

let database: Awaited<ReturnType<typeof testDatabase>>;
let admin: pg.Client;
let pool: SharedPool;
let stores: Awaited<ReturnType<typeof open>>[];

const open = (schema: string) =>
  openPostgresEventStore({ url: pool.urlOf(schema), topic: TOPIC, name: 'test', clock: systemClock, notify: false });

beforeAll(async () => {
  database = await testDatabase();
  admin = await connectTo(database.url);
  // The application has a table of the same name as the store's.
  await admin.query('create table public.events (title text)');
  pool = new SharedPool({ url: database.url, sessionUrl: database.url, connections: 5 });
  stores = await Promise.all([open('own'), open('own')]);
});

afterAll(async () => {
  await Promise.all([pool.close(), admin.end()]);
  await database.drop();
});

eventStoreConformance('PostgreSQL, in a schema on a shared pool', async () => ({
  store: stores[0]!,
  openAnother: async () => stores[1]!,
  elapse: (ms) => systemClock.sleep(ms),
  close: async () => void (await admin.query(TABLES.replaceAll(/\w+/g, 'delete from own.$&;'))),
}));

test('on a shared pool, a store that is bound to a run refuses reads and writes once a restore has replaced its tables', async () => {
  const { continuity } = await open('restored');
  const bound = continuity.bind((await continuity.identify()).run);
  const write = (store: typeof bound) => store.append([], { levels: [{ name: 'l', expected: 'any', data: {} }] });
  await write(bound);
  await admin.query('drop schema restored cascade');
  await migrate(pool.urlOf('restored'));
  await expect(write(bound)).rejects.toMatchObject({ code: 'store-unchecked' });
  await expect(bound.findLevels(['l'])).rejects.toMatchObject({ code: 'store-unchecked' });
  expect(await continuity.bind((await continuity.identify()).run).findLevels(['l'])).toEqual([]);
});

test('a read in the background skips no event that commits late, and holds up no append meanwhile', async () => {
  const store = await open('followed');
  const append = (stream: string) => store.append([{ stream, expected: 0, events: [newEvent(1)] }]);
  await admin.query(`
    begin; set local search_path = followed; select begin_append('{}');
    insert into events (stream, version, envelope) values ('late', 1, '{}')`);
  await append('quick');
  const page = store.readAll(0, 2, { inBackground: true });
  await systemClock.sleep(100);
  await append('meanwhile');
  await admin.query('commit');
  expect((await page).map(({ event }) => event.subject)).toEqual(['late', 'quick']);
});

describe('with a search_path in its URL', () => {
  const urlOf = (schema: string) => withParameters(database.url, { options: `-c search_path=${schema}` });
  const schemasWith = async (table: string) =>
    (
      await admin.query(
        `select schemaname from pg_tables where tablename = $1 and schemaname ~ '^(by_|public)' order by 1`,
        [table],
      )
    ).rows.map((row) => row.schemaname);

  test('each store gets its tables, and one whose migrations 0.3.0 has noted in public is not migrated again', async () => {
    await admin.query('create schema by_old; create schema by_new');
    await migrate(urlOf('by_old'));
    await admin.query('alter table by_old.event_store_migrations set schema public');
    await migrate(urlOf('by_old'));
    await migrate(urlOf('by_new'));
    expect(await schemasWith('relay_leases')).toEqual(['by_new', 'by_old']);
    expect(await schemasWith('event_store_migrations')).toEqual(['by_new', 'public']);
  });
});
