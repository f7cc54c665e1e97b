import { expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { memoryEventStore } from '@tradewind/event-store/memory/store.ts';
import { task } from '@tradewind/tasks/conformance/harness.ts';
import { memoryTasks } from '@tradewind/tasks/memory/tasks.ts';
import { Registry } from 'prom-client';
import { Backlog } from './backlog.ts';

test('a row whose handler throws before it returns a promise gives its slot back', async () => {
  const runtime = { clock, random, logger: systemLogger({ level: 'silent' }), metrics: new Registry() };
  const store = memoryEventStore({ topic: 'inn', name: 'inn', clock, wakeup: localWakeup() });
  const tasks = memoryTasks({ clock, random });
  await tasks.declare({ exchanges: [], queues: [{ name: 'q' }], bindings: [] });
  const backlog = new Backlog('q', {}, { store, tasks, runtime, isCanary: false, onKept: undefined });
  const second = Promise.withResolvers<void>();
  let calls = 0;
  const consumer = await backlog.consume(tasks.consume, { prefetch: 1 }, () => {
    calls += 1;
    if (calls === 1) throw new Error('a mistake in a stage');
    second.resolve();
    return Promise.resolve({ type: 'done' });
  });
  await backlog.add([task('e', 'q', 1), task('e', 'q', 2)]);
  await second.promise;
  await consumer.stop();
  await tasks.close();
  expect(calls).toBeGreaterThanOrEqual(2);
});
