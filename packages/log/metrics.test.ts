import { expect, test } from '@jest/globals';
import { Registry } from 'prom-client';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { message } from './conformance/harness.ts';
import { memoryLog } from './memory/log.ts';
import { measureConsumers } from './metrics.ts';

test('a consumer group shows how many records it has yet to handle, and which process reads', async () => {
  const clock = new VirtualClock();
  const log = memoryLog({ clock });
  const metrics = new Registry();
  await log.ensureTopics([{ name: 't', partitions: 2 }]);
  const handled = Promise.withResolvers<void>();
  const reading = await measureConsumers(log, { clock, metrics })({ group: 'g', topics: ['t'] }, () => handled.promise);
  await log.publish('t', ['a', 'a', 'b'].map(message));
  await clock.until(() => reading.assigned().length === 2);
  expect(await metrics.metrics()).toContain('log_consumer_lag{group="g",topic="t"} 3');
  handled.resolve();
  await clock.until(async () => (await metrics.metrics()).includes('log_consumer_lag{group="g",topic="t"} 0'));
  expect(await metrics.metrics()).toContain('log_partitions_assigned{group="g",topic="t"} 2');
  await reading.stop();
  expect(await metrics.metrics()).not.toContain('log_partitions_assigned{');
  await log.close();
});
