import { afterEach, expect, test } from '@jest/globals';
import type { JobKind } from '@tradewind/chassis/clock.ts';
import { scanDatabase } from '@tradewind/chassis/postgres/pending-work.ts';
import { inSchema } from '@tradewind/chassis/postgres/schema.ts';
import { jobOf } from '@tradewind/chassis/scheduler/job.ts';
import { Scheduler } from '@tradewind/chassis/scheduler/scheduler.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { openPostgresEventStore } from '@tradewind/event-store/postgres/store.ts';
import { messages } from '@tradewind/log/conformance/harness.ts';
import { openPostgresParkingLot } from '@tradewind/log/parking/postgres/lot.ts';
import { openPostgresLog } from '@tradewind/log/postgres/log.ts';
import { done, task } from '@tradewind/tasks/conformance/harness.ts';
import { openPostgresTasks } from '@tradewind/tasks/postgres/tasks.ts';
import { sql, testDatabase } from '../../../test/harness/database.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';

const WAITING = { withinMs: 20_000, everyMs: 20 };
const closing: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
});

/** Opens the adapters of one process, which is always busy, and in which every hint gets lost. */
async function openDeafProcess() {
  const database = await testDatabase();
  closing.push(database.drop);
  await sql(database.url, 'create schema brokers; create schema rooms');
  const [brokers, own] = [inSchema(database.url, 'brokers'), inSchema(database.url, 'rooms')];
  const scheduler = new Scheduler(systemClock, { holdsBelowMs: 0, heedsSlowScans: false });
  const wakeup = { wake: () => undefined, listen: () => () => undefined };
  const options = { url: brokers, clock: scheduler.clock, random, wakeup };
  const log = await openPostgresLog({ ...options, leaseMs: 1_500 });
  const tasks = await openPostgresTasks(options);
  const store = await openPostgresEventStore({ url: own, topic: 'rooms', name: 'rooms', clock: scheduler.clock });
  const lot = await openPostgresParkingLot({ url: own });
  const works = [log.pendingWork([own]), tasks.pendingWork, store.pendingWork, lot.pendingWork];
  const sources = works.map((work) => ({ service: 'rooms', work }));
  const watching = scheduler.watch([scanDatabase(sources, store.pendingWork.findWork)]);
  closing.push(log.close, tasks.close, store.close, lot.close, watching.stop);
  const isAwake = (kind: JobKind, name: string) => jobOf(scheduler.clock, kind, name).isAwake();
  return { url: database.url, options, log, tasks, lot, isAwake };
}

test('without any hint, the scan wakes the group and the queue that have work, and no other', async () => {
  const { url, options, log, tasks, isAwake } = await openDeafProcess();
  const names = ['busy', 'quiet'];
  const got: string[] = [];
  await log.ensureTopics(names.map((name) => ({ name, partitions: 2 })));
  const bindings = names.map((queue) => ({ exchange: 'jobs', queue, pattern: queue }));
  await tasks.declare({
    exchanges: [{ name: 'jobs', kind: 'direct' }],
    queues: names.map((name) => ({ name })),
    bindings,
  });
  for (const name of names) {
    await log.subscribe({ group: name, topics: [name] }, async () => void got.push(`record ${name}`));
    await tasks.consume(name, { prefetch: 1 }, async () => (got.push(`task ${name}`), done));
  }
  const leases = 'select from brokers__log.leases where expires_at > now()';
  await waitUntil('the leases have lapsed', async () => (await sql(url, leases)).length === 0, WAITING);

  const other = await openPostgresTasks({ ...options, clock: systemClock });
  closing.push(other.close);
  await Promise.all([log.publish('busy', messages(1)), other.publish([task('jobs', 'busy', 1)])]);
  await waitUntil('both have arrived', () => got.length === 2, WAITING);
  expect(got.sort()).toEqual(['record busy', 'task busy']);
  const quiet = {
    group: isAwake('group', 'quiet'),
    queue: isAwake('queue', 'quiet'),
    timers: isAwake('timers', 'rooms'),
  };
  expect(quiet).toEqual({ group: false, queue: false, timers: false });
}, 60_000);

test('a lot wakes when another process changes the types that a group reads, and then rests again', async () => {
  const { lot, isAwake } = await openDeafProcess();
  await waitUntil('the lot rests', () => !isAwake('parking', 'rooms'), WAITING);
  await lot.changeReads?.('rooms.view', { add: ['rooms.held'] });
  await waitUntil('the lot is awake', () => isAwake('parking', 'rooms'), WAITING);
  await waitUntil('the lot rests again', () => !isAwake('parking', 'rooms'), WAITING);
}, 60_000);
