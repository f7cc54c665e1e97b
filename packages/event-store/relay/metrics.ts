import type { Clock } from '@tradewind/chassis/clock.ts';
import { readForGauges } from '@tradewind/chassis/gauge-source.ts';
import { Counter, Gauge, type Registry } from 'prom-client';
import type { OutboxLane, Outbox } from '../outbox.ts';

const lanes: OutboxLane[] = ['log', 'tasks'];

/** The callbacks through which a relay's workers update its metrics. */
export interface RelayCounts {
  published(lane: OutboxLane, rows: number): void;
  failed(lane: OutboxLane): void;
  /** Counts that this relay has become the lane's leader. */
  tookOver(lane: OutboxLane): void;
}

/** Registers the metrics of a relay. @param leads whether this relay leads a lane at the moment */
export function relayMetrics({
  metrics,
  clock,
  outbox,
  leads,
}: {
  metrics: Registry;
  clock: Clock;
  outbox: Outbox;
  leads(lane: OutboxLane): boolean;
}): RelayCounts {
  const labelNames = ['lane'];
  const registers = [metrics];
  const counter = (name: string, help: string) => {
    const counted = new Counter({ name, help, labelNames, registers });
    // The counters start at 0, so that Prometheus sees the first event as an increase.
    for (const lane of lanes) counted.inc({ lane }, 0);
    return counted;
  };
  const published = counter('outbox_published_total', 'Outbox rows published and deleted.');
  const failures = counter('outbox_failures_total', 'Attempts to publish outbox rows that failed.');
  const takeovers = counter(
    'outbox_takeovers_total',
    'How often this process began to publish a lane for all replicas.',
  );
  const backlogs = lanes.map((lane) => ({
    lane,
    read: readForGauges({ clock, metrics }, 'outbox', () => outbox.backlog(lane)),
  }));
  const gauge = (name: string, help: string, valueOf: (backlog: { rows: number; oldestMs: number }) => number) =>
    new Gauge({
      name,
      help,
      labelNames,
      registers,
      async collect() {
        await Promise.all(
          backlogs.map(async ({ lane, read }) => {
            const backlog = await read();
            if (backlog) this.set({ lane }, valueOf(backlog));
            else this.remove({ lane });
          }),
        );
      },
    });
  gauge('outbox_oldest_seconds', 'Age of the oldest row that waits.', ({ oldestMs }) => oldestMs / 1000);
  gauge('outbox_rows', 'Outbox rows that wait.', ({ rows }) => rows);
  new Gauge({
    name: 'outbox_leader',
    help: 'Whether this process publishes the outbox: 1 for one of the replicas, 0 for those that stand by.',
    labelNames,
    registers,
    collect() {
      for (const lane of lanes) this.set({ lane }, leads(lane) ? 1 : 0);
    },
  });
  return {
    published: (lane, rows) => published.inc({ lane }, rows),
    failed: (lane) => failures.inc({ lane }),
    tookOver: (lane) => takeovers.inc({ lane }),
  };
}
