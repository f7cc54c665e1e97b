import { afterEach, expect, test } from '@jest/globals';
import { scanDatabase } from '@tradewind/chassis/postgres/pending-work.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { jobOf } from '@tradewind/chassis/scheduler/job.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { newEvent, TOPIC } from '@tradewind/event-store/conformance/harness.ts';
import { openPostgresEventStore } from '@tradewind/event-store/postgres/store.ts';
import { startRelay } from '@tradewind/event-store/relay/relay.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { testDatabase } from '../../test/harness/database.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { scheduleOf } from './process-form.ts';
import { ServiceResources } from './resources.ts';
import { createRetryWindow } from './startup-retry.ts';

const WAITING = { withinMs: 20_000, everyMs: 20 };
const cleanUp: (() => Promise<unknown>)[] = [];

afterEach(async () => {
  for (const step of cleanUp.splice(0).reverse()) await step();
});

/** Starts the store and the relay of one replica, and a quick poll that shows whether the replica rests. */
async function startReplica(url: string, seed: number) {
  const world = { clock, random: seededRandom(seed), logger: pino({ level: 'silent' }), metrics: new Registry() };
  const resources = new ServiceResources('test', world, createRetryWindow(0, world));
  const { scheduler } = scheduleOf({ type: 'pod' }, clock);
  const runtime = { ...world, clock: scheduler.clockOf('test') };
  const local = resources.wakeup;
  const wakeup = { listen: local.listen, wake: (channel: string) => (scheduler.wakeProcess(), local.wake(channel)) };
  const store = await resources.open('PostgreSQL', () =>
    openPostgresEventStore({ url, topic: TOPIC, name: 'test', clock: runtime.clock, wakeup }),
  );
  const { pendingWork: work } = store;
  const scanning = scheduler.watch([scanDatabase([{ service: 'test', work }], work.findWork)]);
  const sent: string[] = [];
  const publish = async (_: string, messages: { key: string }[]) => (sent.push(...messages.map(({ key }) => key)), []);
  const brokers = { log: { publish }, tasks: { publish: async () => undefined } };
  const relay = startRelay({ ...runtime, ...brokers, name: 'test', outbox: store, wakeup });
  let polledAt = clock.elapsed();
  let cancel: () => void;
  const poll = () => {
    polledAt = clock.elapsed();
    cancel = jobOf(runtime.clock).after(20, poll);
  };
  poll();
  const stop = async () => {
    cancel();
    await Promise.all([scanning.stop(), relay.stop()]);
    await resources.close();
  };
  cleanUp.push(stop);
  const total = async (name: string) =>
    (await world.metrics.getSingleMetric(name)!.get()).values.reduce((sum, { value }) => sum + value, 0);
  const timers = jobOf(runtime.clock, 'timers');
  return { timers, store, sent, stop, total, isResting: () => clock.elapsed() - polledAt > 700 };
}

async function startRestingReplicas() {
  const database = await testDatabase();
  cleanUp.push(() => database.drop());
  const leader = await startReplica(database.url, 1);
  await waitUntil('a replica leads both lanes', async () => (await leader.total('outbox_leader')) === 2, WAITING);
  const standby = await startReplica(database.url, 2);
  await waitUntil('both replicas rest', () => leader.isResting() && standby.isResting(), WAITING);
  return { url: database.url, leader, standby };
}

test('a resting leader keeps its leases, and publishes what a resting standby writes', async () => {
  const { leader, standby } = await startRestingReplicas();
  await clock.sleep(4_500);
  expect([leader.isResting(), standby.isResting()]).toEqual([true, true]);
  expect([await leader.total('outbox_leader'), await standby.total('outbox_takeovers_total')]).toEqual([2, 0]);
  await standby.store.append([{ stream: 's', expected: 0, events: [newEvent()] }]);
  await waitUntil('the leader publishes the event', () => leader.sent.length === 1, WAITING);
  expect(standby.sent).toEqual([]);
}, 60_000);

test('a resting standby takes over when the leader has gone, without any write', async () => {
  const { leader, standby } = await startRestingReplicas();
  await leader.stop();
  await waitUntil('the standby leads', async () => (await standby.total('outbox_leader')) === 2, WAITING);
  await waitUntil('the new leader rests', standby.isResting, WAITING);
}, 60_000);

test('an event and a timer that no wakeup announces end a rest', async () => {
  const { url, leader } = await startRestingReplicas();
  const silent = await openPostgresEventStore({ url, topic: TOPIC, name: 'test', clock, notify: false });
  cleanUp.push(() => silent.close());
  await silent.append([{ stream: 's', expected: 0, events: [newEvent()] }]);
  await waitUntil('the leader publishes the event', () => leader.sent.length === 1, WAITING);
  await silent.append([], { timers: { set: [{ id: 'later', dueAt: clock.now() + 60_000, data: {} }] } });
  await waitUntil('the leader rests although a timer is set', leader.isResting, WAITING);
  await silent.append([], { timers: { set: [{ id: 'soon', dueAt: clock.now() + 3_000, data: {} }] } });
  await waitUntil('the leader polls again', () => !leader.isResting(), WAITING);
}, 60_000);

test('a replica that sets a timer ends its rest, without waiting for a poll', async () => {
  const { standby } = await startRestingReplicas();
  await standby.store.append([], { timers: { set: [{ id: 'later', dueAt: clock.now() + 60_000, data: {} }] } });
  await waitUntil('the replica polls again', () => !standby.isResting(), WAITING);
}, 60_000);

test('a new timer wakes the timers at once if it is due soon, and otherwise not at all', async () => {
  const { standby } = await startRestingReplicas();
  await waitUntil('the timers rest', () => !standby.timers.isAwake(), WAITING);
  const wakesFor = async (id: string, inMs: number) => {
    await standby.store.append([], { timers: { set: [{ id, dueAt: clock.now() + inMs, data: {} }] } });
    return standby.timers.isAwake();
  };
  expect([await wakesFor('later', 60_000), await wakesFor('soon', 100)]).toEqual([false, true]);
}, 60_000);
