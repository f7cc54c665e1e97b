import type { Clock } from '@tradewind/chassis/clock.ts';
import { TracedHistogram } from '@tradewind/chassis/traced-histogram.ts';
import type { Log, LogRecord, Subscription } from '@tradewind/log/port.ts';
import { Gauge, type Registry } from 'prom-client';

const SECONDS = [0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 30, 60, 300];

/**
 * Wraps the log's `subscribe` with a metric for the age of the oldest unhandled record. A failed batch keeps its age.
 */
export function measureStaleness(
  log: Pick<Log, 'subscribe'>,
  { clock, metrics }: { clock: Clock; metrics: Registry },
): Log['subscribe'] {
  /** When the log appended the oldest record that is being handled, by partition. */
  const oldest = new Map<string, number>();
  let subscription: Subscription | undefined;
  new Gauge({
    name: 'tradewind_history_staleness_seconds',
    help: 'Age of the oldest record that this process has received but not yet applied to the read model.',
    registers: [metrics],
    collect() {
      const mine = new Set(subscription?.assigned().map(partitionKey));
      for (const key of oldest.keys()) if (!mine.has(key)) oldest.delete(key);
      this.set(Math.max(0, ...[...oldest.values()].map((at) => clock.now() - at)) / 1_000);
    },
  });
  const delay = new TracedHistogram(
    {
      name: 'tradewind_history_delay_seconds',
      help: "Time from a record's append to the log until the read model has it, for the oldest of each batch.",
      buckets: SECONDS,
    },
    metrics,
  );
  return async (options, handle) => {
    subscription = await log.subscribe(options, async (records) => {
      const [first] = records;
      if (!first) return handle(records);
      const key = partitionKey(first);
      oldest.set(key, first.at);
      await handle(records);
      oldest.delete(key);
      delay.observe({}, Math.max(0, clock.now() - first.at) / 1_000, first.envelope.traceparent);
    });
    return subscription;
  };
}

function partitionKey({ topic, partition }: Pick<LogRecord, 'topic' | 'partition'>): string {
  return `${topic}/${partition}`;
}
