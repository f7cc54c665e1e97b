import type { Clock } from '@tradewind/chassis/clock.ts';
import { readForGauges } from '@tradewind/chassis/gauge-source.ts';
import { registerTallied, type Tally } from '@tradewind/chassis/tallied-metrics.ts';
import { Gauge, type Registry } from 'prom-client';
import type { DeliveryOutcome, QueueSpec, Tasks } from './port.ts';

/** Registers gauges for the depth of these queues. Every consumer of a queue reports the same values. */
export function registerQueueMetrics(
  queues: readonly QueueSpec[],
  { tasks, clock, metrics }: { tasks: Pick<Tasks, 'depths'>; clock: Clock; metrics: Registry },
): void {
  const names = new Set(queues.map(({ name }) => name));
  const read = readForGauges({ clock, metrics }, 'queues', () => tasks.depths());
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

/** Returns the counters of handled deliveries, by their outcome. */
export function deliveryTallies(metrics: Registry): Record<DeliveryOutcome['type'], Tally> {
  const tallyOf = registerTallied(
    'counter',
    {
      name: 'tasks_handled_total',
      help: 'Deliveries that this process has tried to handle: done, failed and to be tried again, or given up as dead.',
      labelNames: ['outcome'],
    },
    metrics,
  );
  return {
    done: tallyOf({ outcome: 'done' }),
    retry: tallyOf({ outcome: 'failed' }),
    dead: tallyOf({ outcome: 'dead' }),
  };
}

/** Wraps `consume` with a count of the deliveries that this process handles. */
export function countDeliveries(tasks: Pick<Tasks, 'consume'>, metrics: Registry): Tasks['consume'] {
  return (queue, options, handle) => {
    const tallies = deliveryTallies(metrics);
    const count = (outcome: DeliveryOutcome) => {
      if (outcome.type !== 'retry' || !outcome.postponed) tallies[outcome.type].value += 1;
    };
    return tasks.consume(queue, options, (delivery) => {
      const handling = handle(delivery);
      handling.then(count, () => (tallies.retry.value += 1));
      return handling;
    });
  };
}
