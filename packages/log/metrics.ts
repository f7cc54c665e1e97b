import type { Clock } from '@tradewind/chassis/clock.ts';
import { watchGaugeSource } from '@tradewind/chassis/gauge-source.ts';
import { shareRead } from '@tradewind/chassis/share-read.ts';
import { registerTallied } from '@tradewind/chassis/tallied-metrics.ts';
import { Gauge, type Registry } from 'prom-client';
import type { GroupLag, Log, SubscribeOptions, Subscription } from './port.ts';
import { lagIn } from './total-lag.ts';

/** A service with sources reads several logs, whose groups share the metrics. */
const registered = new WeakMap<Registry, ReturnType<typeof register>>();

/** Wraps the log's `subscribe` with metrics for each consumer group's lag, and this process's partitions and records. */
export function measureConsumers(
  log: Pick<Log, 'subscribe' | 'lag'>,
  { clock, metrics }: { clock: Clock; metrics: Registry },
): Log['subscribe'] {
  const { consumers, tallyOf } = registered.get(metrics) ?? register(metrics);
  registered.set(metrics, { consumers, tallyOf });
  return async (subscription, handle) => {
    const { group } = subscription;
    const [done, failed] = [tallyOf({ group, outcome: 'done' }), tallyOf({ group, outcome: 'failed' })];
    const reading = await log.subscribe(subscription, (batch) => {
      const handling = handle(batch);
      handling.then(
        () => (done.value += batch.length),
        () => (failed.value += batch.length),
      );
      return handling;
    });
    // A subscription that is made again replaces the earlier one, whose lag would count twice.
    consumers.set(subscription, {
      group,
      readLag: shareRead(clock, () => lagIn(log, group, subscription.topics)),
      reading,
    });
    return reading;
  };
}

function register(metrics: Registry) {
  const consumers = new Map<
    SubscribeOptions,
    { group: string; readLag: () => Promise<GroupLag[] | undefined>; reading: Subscription }
  >();
  watchGaugeSource(metrics, 'log', async () => {
    const lags = await Promise.all([...consumers.values()].map(({ readLag }) => readLag()));
    return lags.includes(undefined) ? undefined : lags;
  });
  const labelNames = ['group', 'topic'];
  const registers = [metrics];
  new Gauge({
    name: 'log_consumer_lag',
    help: 'Records of the log that a consumer group has not handled yet. All members report the same.',
    labelNames,
    registers,
    async collect() {
      const groups = await Promise.all(
        [...consumers.values()].map(async ({ group, readLag }) => ({ group, lag: await readLag() })),
      );
      this.reset();
      for (const { group, lag = [] } of groups)
        for (const { topic, next, committed } of lag) this.inc({ group, topic }, Math.max(0, next - committed));
    },
  });
  new Gauge({
    name: 'log_partitions_assigned',
    help: 'Partitions of the log that this process reads for a consumer group.',
    labelNames,
    registers,
    collect() {
      this.reset();
      for (const { group, reading } of consumers.values())
        for (const { topic } of reading.assigned()) this.inc({ group, topic });
    },
  });
  const help =
    'Records of the log that this process has tried to handle: done, which includes parked, or failed and to be read again.';
  const tallyOf = registerTallied(
    'counter',
    { name: 'log_records_handled_total', help, labelNames: ['group', 'outcome'] },
    metrics,
  );
  return { consumers, tallyOf };
}
