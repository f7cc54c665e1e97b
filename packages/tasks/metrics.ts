import type { Clock } from '@tradewind/chassis/clock.ts';
import { shareRead } from '@tradewind/chassis/share-read.ts';
import { Gauge, type Registry } from 'prom-client';
import type { QueueSpec, Tasks } from './port.ts';

/** Registers gauges for the depth of these queues. Every consumer of a queue reports the same values. */
export function registerQueueMetrics(
  queues: readonly QueueSpec[],
  { tasks, clock, metrics }: { tasks: Pick<Tasks, 'depths'>; clock: Clock; metrics: Registry },
): void {
  const names = new Set(queues.map(({ name }) => name));
  const read = shareRead(clock, () => tasks.depths());
  new Gauge({
    name: 'tasks_messages',
    help: 'Messages in a work queue: ready, with a consumer (unsettled), waiting to be tried again, or dead.',
    labelNames: ['queue', 'state'],
    registers: [metrics],
    async collect() {
      const depths = await read();
      this.reset();
      for (const { queue, ...counts } of depths?.filter((each) => names.has(each.queue)) ?? [])
        for (const [state, count] of Object.entries(counts)) if (count !== null) this.set({ queue, state }, count);
    },
  });
}
