import { parkedRecords } from './views.ts';
import { dashboard, quantile, rate, select, shared } from './panels.ts';

/** Builds a query for a histogram's quantile that gives 0 where nothing was observed. */
function quantileOrZero(share: number, histogram: string): string {
  return `(${quantile(share, [], histogram)} >= 0) or vector(0)`;
}

export const readModels = dashboard({
  uid: 'tradewind-read-models',
  title: 'Tradewind / Read models',
  about: 'How far order-history is behind the log, and what that costs its readers.',
  rows: {
    Freshness: [
      {
        title: 'Staleness',
        about:
          'Age of the oldest event that order-history has read and readers cannot see yet. It climbs while it cannot write.',
        unit: 's',
        queries: { 'oldest missing': `max(${select('tradewind_history_staleness_seconds')})` },
      },
      {
        title: 'Delay',
        about: 'Time from the log until readers see an event: median and 95th percentile of the batches.',
        unit: 's',
        queries: {
          half: quantileOrZero(0.5, 'tradewind_history_delay_seconds'),
          '95 of 100': quantileOrZero(0.95, 'tradewind_history_delay_seconds'),
        },
      },
      {
        title: 'Behind the log',
        about: 'Events that are not in the read model yet, by topic.',
        unit: 'short',
        queries: { '{{topic}}': shared(['topic'], 'log_consumer_lag', 'group="order-history"') },
      },
    ],
    Readers: [
      {
        title: 'Wait for an own write',
        about: 'How long reads with `minVersion` wait for the version that they ask for: median and 95th percentile.',
        unit: 's',
        queries: {
          half: quantileOrZero(0.5, 'tradewind_history_read_wait_seconds'),
          '95 of 100': quantileOrZero(0.95, 'tradewind_history_read_wait_seconds'),
        },
      },
      {
        title: 'Reads with a version',
        about: 'Reads a second that showed the version, and those that were told to retry (`read-model-behind`).',
        unit: 'reqps',
        queries: { '{{outcome}}': `sum by (outcome) (${rate('tradewind_history_read_wait_seconds_count')})` },
      },
      {
        title: 'Reads without a version',
        about:
          'Reads of an order a second, by how they were answered. `folded`: the view was far behind, so events from orders were used. `unchecked`: orders did not answer, so the view may have been old.',
        unit: 'reqps',
        queries: { '{{outcome}}': `sum by (outcome) (${rate('tradewind_history_plain_reads_total')})` },
      },
    ],
    Folding: [
      {
        title: 'Events',
        about:
          'Events a second that were folded into the read model, and duplicates. Duplicates come after a crash or a move of partitions.',
        unit: 'ops',
        queries: {
          folded: `sum(${rate('tradewind_history_events_folded_total')})`,
          duplicates: `sum(${rate('tradewind_history_duplicates_total')})`,
        },
      },
      parkedRecords,
    ],
    Rebuild: [
      {
        title: 'In progress',
        about: '1 while a rebuild runs, also while its process is gone and another one has yet to go on with it.',
        unit: 'short',
        queries: { rebuild: `max(${select('tradewind_history_rebuild_running')})` },
      },
      {
        title: 'Progress',
        about:
          'Part of the log that the new generation has. A line that stands still: `tradewind projections list` tells why.',
        unit: 'percentunit',
        queries: { folded: `max(${select('tradewind_history_rebuild_progress')})` },
      },
    ],
  },
});
