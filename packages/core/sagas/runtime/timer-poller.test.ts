import { expect, test } from '@jest/globals';
import { Rest } from '@tradewind/chassis/rest.ts';
import { memoryEventStore } from '@tradewind/event-store/memory/store.ts';
import { pino } from 'pino';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import { startTimerPoller } from './timer-poller.ts';

test('a timer that a clock has set a year ahead is brought forward during a rest too', async () => {
  const real = new VirtualClock();
  const rest = new Rest(real);
  const store = memoryEventStore({ topic: 'test', name: 'test', clock: real });
  const duration = { usuallyMs: 10_000, mostMs: 900_000 };
  const parts = { store, clock: rest.clock, logger: pino({ level: 'silent' }), intervalMs: 250, duration };
  const poller = startTimerPoller(parts, async () => undefined);
  await real.sleep(1_000);
  await store.append([], { timers: { set: [{ id: 'ahead', dueAt: real.now() + 365 * 86_400_000, data: {} }] } });
  rest.beginAfter(0);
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
