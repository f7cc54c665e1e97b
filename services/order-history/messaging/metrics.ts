import { TracedHistogram } from '@tradewind/chassis/traced-histogram.ts';
import { Counter, type Registry } from 'prom-client';
import type { Changes } from '../domain/changes.ts';

const SECONDS = [0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 30, 60, 300];

/** Counts the events folded into the read model, and times the orders that they settle. Each is folded once. */
export function createReadModelMetrics(
  registry: Registry,
): (changes: Pick<Changes, 'audit' | 'duplicates' | 'settlements'>) => void {
  const registers = [registry];
  const folded = new Counter({
    name: 'tradewind_history_events_folded_total',
    help: 'Events of orders folded into the read model.',
    registers,
  });
  const duplicates = new Counter({
    name: 'tradewind_history_duplicates_total',
    help: 'Events that the log delivered again, without effect.',
    registers,
  });
  const settlement = new TracedHistogram(
    {
      name: 'order_settlement_seconds',
      help: 'Time from the placing of an order until it is confirmed or cancelled, according to its events.',
      labelNames: ['outcome'],
      buckets: SECONDS,
    },
    registry,
  );
  for (const outcome of ['confirmed', 'cancelled']) settlement.zero({ outcome });
  return (changes) => {
    folded.inc(changes.audit.reduce((sum, { entries }) => sum + entries.length, 0));
    duplicates.inc(changes.duplicates);
    for (const { outcome, ms, traceparent } of changes.settlements)
      settlement.observe({ outcome }, Math.max(0, ms) / 1_000, traceparent);
  };
}
