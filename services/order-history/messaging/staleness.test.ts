import { expect, test } from '@jest/globals';
import { memoryLog } from '@tradewind/log/memory/log.ts';
import { Registry } from 'prom-client';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { OrderEvents } from '../conformance/order-events.ts';
import { measureStaleness } from './staleness.ts';

test('a record that cannot be folded grows old until it is', async () => {
  const clock = new VirtualClock();
  const log = memoryLog({ clock });
  const metrics = new Registry();
  const [first] = new OrderEvents().order('o1', 'c1', 'placed').published;
  const { topic = '', envelope } = first ?? {};
  await log.ensureTopics([{ name: topic, partitions: 1 }]);
  let broken = true;
  let done = false;
  const reading = await measureStaleness(log, { clock, metrics })({ group: 'g', topics: [topic] }, async () => {
    if (broken) throw new Error('the database is away');
    done = true;
  });
  const read = async (name: string) => (await metrics.getSingleMetric(name)?.get())?.values ?? [];
  const staleness = async () => (await read('tradewind_history_staleness_seconds'))[0]?.value ?? NaN;
  expect(await staleness()).toBe(0);
  if (envelope) await log.publish(topic, [{ key: 'o1', envelope }]);
  await clock.sleep(60_000);
  expect(Math.round(await staleness())).toBe(60);
  broken = false;
  await clock.until(() => done);
  await clock.sleep(1);
  expect(await staleness()).toBe(0);
  const delays = await read('tradewind_history_delay_seconds');
  expect(delays.find(({ labels }) => labels['le'] === 60)?.value).toBe(0);
  expect(delays.find(({ labels }) => labels['le'] === '+Inf')?.value).toBe(1);
  await reading.stop();
  await log.close();
});
