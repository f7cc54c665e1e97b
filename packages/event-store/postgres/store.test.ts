import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import type pg from 'pg';
import { connectTo, testDatabase } from '../../../test/harness/database.ts';
import { newEvent, TOPIC } from '../conformance/harness.ts';
import { eventStoreConformance } from '../conformance/event-store.conformance.ts';
import type { Outbox } from '../outbox.ts';
import type { EventStore } from '../port.ts';
import { openPostgresEventStore } from './store.ts';

let database: { url: string; drop(): Promise<void> };
let admin: pg.Client;
let stores: (EventStore & Outbox)[];

beforeAll(async () => {
  database = await testDatabase();
  const open = () => openPostgresEventStore({ url: database.url, topic: TOPIC, name: 'test', clock: systemClock });
  stores = await Promise.all([open(), open()]);
  admin = await connectTo(database.url);
});

afterAll(async () => {
  await Promise.all([...stores.map((store) => store.close()), admin.end()]);
  await database.drop();
});

eventStoreConformance('PostgreSQL', async () => ({
  store: stores[0]!,
  openAnother: async () => stores[1]!,
  elapse: (ms) => systemClock.sleep(ms),
  async close() {
    const tables = [
      'events',
      'outbox_log',
      'outbox_tasks',
      'inbox',
      'answers',
      'timers',
      'snapshots',
      'tombstones',
      'levels',
      'backlog',
      'backlog_lines',
      'backlog_queues',
      'relay_leases',
      'pinned_partitions',
    ];
    await admin.query(tables.map((table) => `delete from ${table}`).join('; '));
  },
}));

test('a relay that stands by does not lock the lease of the one that leads', async () => {
  await stores[0]!.acquireLease('log', 'leader', 60_000);
  expect(await stores[1]!.acquireLease('log', 'standby', 60_000)).toBeUndefined();
  const { rows } = await admin.query('select holder, xmax::text as "lockedBy" from relay_leases');
  await admin.query('delete from relay_leases');
  expect(rows).toEqual([{ holder: 'leader', lockedBy: '0' }]);
});

test('a store that had events before partitions were pinned keeps its keys on four', async () => {
  const migration = await readFile(new URL('./migrations/003_pinned-partitions.sql', import.meta.url), 'utf8');
  await admin.query(`
    alter table pinned_partitions rename to pinned_before;
    insert into events (stream, version, envelope) values ('earlier-1', 1, '{}')`);
  await admin.query(migration);
  expect(await stores[0]!.pinPartitions(12)).toBe(4);
});

test('pruning deletes a long backlog in several transactions', async () => {
  await admin.query(`
    insert into inbox (consumer, message_id, at) select 'old', n::text, n from generate_series(1, 45000) n;
    create table batches (id xid8);
    create function note_batch() returns trigger language plpgsql as
      'begin insert into batches values (pg_current_xact_id()); return null; end';
    create trigger note_batch after delete on inbox for each statement execute function note_batch()`);
  await stores[0]!.prune({ inbox: 44_991, answers: 0 });
  const { rows } = await admin.query(
    'select (select count(*)::int from inbox) as kept, (select count(distinct id)::int from batches) as transactions',
  );
  await admin.query('drop function note_batch cascade; delete from inbox');
  expect(rows).toEqual([{ kept: 10, transactions: 3 }]);
});

test('a scan waits for an open append, and holds up no other', async () => {
  const append = (stream: string) => stores[1]!.append([{ stream, expected: 0, events: [newEvent(1)] }]);
  await admin.query(`delete from events; commit; begin; select begin_append('{}');
    insert into events (stream, version, envelope) values ('slow', 1, '{}')`);
  await append('quick');
  const scan = stores[0]!.readAll(0, 2);
  await systemClock.sleep(200);
  const { rows: waiting } = await admin.query(
    'select mode from pg_locks l join pg_database d on d.oid = l.database where datname = current_database() and not granted',
  );
  if (waiting.length === 0) await append('meanwhile');
  await admin.query('commit');
  expect((await scan).map(({ event }) => event.subject)).toEqual(['slow', 'quick']);
  expect(waiting).toEqual([]);
});
