import { expect, test } from '@jest/globals';
import { Rest } from '@tradewind/chassis/rest.ts';
import { memoryEventStore } from '@tradewind/event-store/memory/store.ts';
import { pino } from 'pino';
import { VirtualClock } from '../../../test/virtual-clock.ts';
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
