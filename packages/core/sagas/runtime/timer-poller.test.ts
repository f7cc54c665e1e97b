import { expect, test } from '@jest/globals';
import { Scheduler } from '@tradewind/chassis/scheduler/scheduler.ts';
import { memoryEventStore } from '@tradewind/event-store/memory/store.ts';
import { pino } from 'pino';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import { startTimerPoller } from './timer-poller.ts';

test('a timer that a clock has set a year ahead is brought forward during a rest too', async () => {
  const real = new VirtualClock();
  const scheduler = new Scheduler(real);
  const store = memoryEventStore({ topic: 'test', name: 'test', clock: real });
  const duration = { usuallyMs: 10_000, mostMs: 900_000 };
  const parts = { store, clock: scheduler.clock, logger: pino({ level: 'silent' }), intervalMs: 250, duration };
  const poller = startTimerPoller(parts, async () => undefined);
  await real.sleep(1_000);
  await store.append([], { timers: { set: [{ id: 'ahead', dueAt: real.now() + 365 * 86_400_000, data: {} }] } });
  scheduler.restAfter(0);
  await real.sleep(61_000);
  expect(await store.dueTimers(real.now() + duration.usuallyMs, 10)).toHaveLength(1);
  await poller.stop();
});

test.each([
  ['a moment ago', -5_000, -5_000],
  ['by a clock that is ahead', 3_600_000, 0],
])('a poller learns that its database has started %s', async (_, startedInMs, backInMs) => {
  const clock = new VirtualClock();
  const [now, store] = [clock.now(), memoryEventStore({ topic: 'test', name: 'test', clock })];
  const continuity = {
    identify: async () => ({ identity: 'a', run: 'b', isBlank: false, startedAt: now + startedInMs }),
  };
  await store.append([], { timers: { set: [{ id: 'soon', dueAt: now + 1_000, data: {} }] } });
  const duration = { usuallyMs: 10_000, mostMs: 900_000 };
  const told: unknown[] = [];
  const parts = { store, continuity, clock, logger: pino({ level: 'silent' }), intervalMs: 250, duration };
  const poller = startTimerPoller(parts, async (_timer, outage) => void told.push(outage));
  await clock.sleep(1_100);
  await poller.stop();
  expect(told).toEqual([{ startedAt: now, databaseBackAt: now + backInMs }]);
});

/** Starts a poller whose handler takes 50 ms for a timer, and then clears it. `handled` has the time at which each was handled. */
async function pollOver(timers: (now: number) => { id: string; dueAt: number }[], { clears = true } = {}) {
  const clock = new VirtualClock();
  const [began, store] = [clock.now(), memoryEventStore({ topic: 'test', name: 'test', clock })];
  await store.append([], { timers: { set: timers(began).map((each) => ({ ...each, data: {} })) } });
  const duration = { usuallyMs: 10_000, mostMs: 900_000 };
  const handled: [id: string, afterMs: number][] = [];
  const poller = startTimerPoller(
    { store, clock, logger: pino({ level: 'silent' }), intervalMs: 250, duration },
    async ({ id }) => {
      await clock.sleep(50);
      handled.push([id, clock.now() - began]);
      if (clears) await store.append([], { timers: { clear: [id] } });
    },
  );
  await clock.sleep(3_000);
  await poller.stop();
  return handled;
}

const ticks = (count: number, dueAt: number) => Array.from({ length: count }, (_, at) => ({ id: `tick-${at}`, dueAt }));

test('3,000 timers of one moment are worked off without a pause, and take turns with a later one', async () => {
  const handled = await pollOver((now) => [...ticks(3_000, now), { id: 'date', dueAt: now + 300 }]);
  expect(handled).toHaveLength(3_001);
  expect(new Map(handled).get('date')).toBe(400);
  expect(handled.at(-1)?.[1]).toBe(31 * 50);
});

test('timers that stay due although they were handled are not polled in a tight loop', async () => {
  const handled = await pollOver((now) => ticks(100, now), { clears: false });
  expect(handled.length).toBeLessThanOrEqual(100 * 12);
});
