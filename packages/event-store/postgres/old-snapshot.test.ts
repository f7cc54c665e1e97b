import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { scanDatabase } from '@tradewind/chassis/postgres/pending-work.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { connectTo, sql, testDatabase } from '../../../test/harness/database.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import type { NewRow } from '../backlog.ts';
import { newEvent, TOPIC } from '../conformance/harness.ts';
import { openPostgresEventStore } from './store.ts';

type Store = Awaited<ReturnType<typeof openPostgresEventStore>>;

let database: Awaited<ReturnType<typeof testDatabase>>;
/** The connection that keeps the old snapshot. */
let dump: Awaited<ReturnType<typeof connectTo>>;

beforeEach(async () => {
  database = await testDatabase();
  dump = await connectTo(database.url);
  await countReads(async () => undefined);
  await dump.query('begin isolation level repeatable read read only; select count(*) from pg_class');
});
afterEach(async () => {
  await dump.end();
  await database.drop();
});

/** Returns how many rows and entries of indexes a store reads for some work. A connection reports that when it ends. */
async function countReads(work: (store: Store) => Promise<void>, clock: Clock = systemClock): Promise<number> {
  const { url } = database;
  const others = `select from pg_stat_activity where datname = current_database() and backend_type = 'client backend'`;
  await sql(url, 'select pg_stat_reset()');
  const store = await openPostgresEventStore({ url, topic: TOPIC, name: 'test', clock });
  await work(store).finally(() => store.close());
  await waitUntil('the connections of the store have ended', async () => (await sql(url, others)).length === 2);
  const [row] = await sql<{ reads: number }>(
    url,
    `select ((select sum(idx_tup_read) from pg_stat_user_indexes) + (select sum(seq_tup_read) from pg_stat_user_tables))::int as reads`,
  );
  return row!.reads;
}

function rowOf(position: number): NewRow {
  const task = { exchange: 'commands', routingKey: 'q', envelope: { ...newEvent(position), subject: 'a' } };
  const waiting = { lane: 6, waitMs: 0, waitsFor: 'turn', notes: {} };
  const place = { key: 'k', inOrder: false, rank: 1, tie: position, stream: 's', isSerial: true };
  return { id: `c${position}`, task, sentAt: 1, redelivered: false, ...waiting, ...place };
}

test('beside an old snapshot, the last commands of a backlog cost no more than the first', async () => {
  const holder = { id: 'me', leaseMs: 10_000, share: undefined };
  async function passCommands(store: Store, from: number): Promise<void> {
    for (let position = from; position < from + 100; position += 1) {
      const row = rowOf(position);
      const { revision } = await store.stepBacklog('q', { add: [row], want: 5 });
      await store.stepBacklog('q', { holder, claim: { revision, ids: [row.id] }, want: 5 });
      expect((await store.stepBacklog('q', { holder, remove: [row.id], want: 5 })).size).toBe(0);
    }
  }
  const costs = [];
  for (const from of [0, 100, 200]) costs.push(await countReads((store) => passCommands(store, from)));
  expect(costs.at(-1)).toBeLessThan(1.3 * costs[0]!);
}, 60_000);

test('few polls pass the timers and the rows of the outbox that an old snapshot keeps, and all find new ones', async () => {
  const DEAD = 5_000;
  const POLLS = 50;
  await sql(
    database.url,
    `insert into timers select n, n from generate_series(1, ${DEAD}) n; delete from timers;
    insert into outbox_tasks (exchange, routing_key, envelope) select '', '', '{}' from generate_series(1, ${DEAD}); delete from outbox_tasks`,
  );
  let elapsed = 0;
  const withSlowScans = { ...systemClock, elapsed: () => (elapsed += 25) };
  const reads = await countReads(async (store) => {
    const scan = scanDatabase([{ work: store.pendingWork }], store.pendingWork.findWork);
    const findKinds = async () => (await scan.find(systemClock.now())).flat().map(({ kind }) => kind);
    for (let poll = 0; poll < POLLS; poll += 1)
      expect([await store.dueTimers(systemClock.now(), 10), await findKinds()]).toEqual([[], []]);
    await store.append([], { tasks: [rowOf(1).task], timers: { set: [{ id: 'past', dueAt: DEAD + 1, data: null }] } });
    expect(await findKinds()).toEqual(['outbox-tasks', 'timers']);
    expect(await store.dueTimers(systemClock.now(), 10)).toMatchObject([{ id: 'past' }]);
  }, withSlowScans);
  expect(reads).toBeLessThan((DEAD * POLLS) / 3);
});
