import { expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { Registry } from 'prom-client';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { task } from './conformance/harness.ts';
import { memoryTasks } from './memory/tasks.ts';
import { registerQueueMetrics } from './metrics.ts';

const queues = [{ name: 'q' }, { name: 'other' }];

test("a service's own queues are counted, with their dead letters", async () => {
  const clock = new VirtualClock();
  const tasks = memoryTasks({ clock, random: seededRandom(1) });
  await tasks.declare({
    exchanges: [{ name: 'e', kind: 'direct' }],
    queues,
    bindings: queues.map(({ name }) => ({ exchange: 'e', queue: name, pattern: name })),
  });
  const metrics = new Registry();
  registerQueueMetrics(queues.slice(0, 1), { tasks, clock, metrics });
  await tasks.publish([task('e', 'q', 1), task('e', 'q', 2), task('e', 'other', 3)]);
  let seen = 0;
  const consumer = await tasks.consume('q', { prefetch: 1 }, async () => {
    seen += 1;
    return { type: 'dead', reason: 'nobody knows it' };
  });
  await clock.until(() => seen === 2);
  await consumer.stop();
  const text = await metrics.metrics();
  expect(text).toContain('tasks_messages{queue="q",state="dead"} 2');
  expect(text).toContain('tasks_messages{queue="q",state="ready"} 0');
  expect(text).not.toContain('other');
  await tasks.close();
});

test('a broker that does not answer does not hold up the other metrics', async () => {
  const clock = new VirtualClock();
  const metrics = new Registry();
  registerQueueMetrics(queues, { tasks: { depths: () => new Promise(() => undefined) }, clock, metrics });
  let text: string | undefined;
  void metrics.metrics().then((all) => (text = all));
  await clock.until(() => text !== undefined, 2_000);
  expect(text).toContain('# TYPE tasks_messages gauge');
});
