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
        queries: { 'oldest missing': `max(${select('view_staleness_seconds')})` },
      },
      {
        title: 'Delay',
        about: 'Time from the log until readers see an event: median and 95th percentile of the batches.',
        unit: 's',
        queries: {
          half: quantileOrZero(0.5, 'view_delay_seconds'),
          '95 of 100': quantileOrZero(0.95, 'view_delay_seconds'),
        },
      },
      {
        title: 'Behind the log',
        about: 'Events that are not in the read model yet, by view and topic.',
        unit: 'short',
        queries: {
          '{{group}} {{topic}}': shared(['group', 'topic'], 'log_consumer_lag', 'group=~"order-history[.].+"'),
        },
      },
    ],
    Readers: [
      {
        title: 'Wait for an own write',
        about:
          'How long reads wait for a write, such as the version that `minVersion` names: median and 95th percentile.',
        unit: 's',
        queries: {
          half: quantileOrZero(0.5, 'view_wait_seconds'),
          '95 of 100': quantileOrZero(0.95, 'view_wait_seconds'),
        },
      },
      {
        title: 'Reads that wait',
        about:
          'Reads a second whose write arrived, and those that gave up. With `minVersion`, those get `read-model-behind`.',
        unit: 'reqps',
        queries: { '{{outcome}}': `sum by (outcome) (${rate('view_waits_total')})` },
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
          'Events a second that each view has applied, skipped since it has no handler, known as duplicates, or rebuilt. Duplicates come after a crash or a move of partitions.',
        unit: 'ops',
        queries: {
          '{{view}} {{outcome}}': `sum by (view, outcome) (${rate('view_events_total')})`,
        },
      },
      parkedRecords,
    ],
    Rebuild: [
      {
        title: 'In progress',
        about: '1 while a rebuild runs, also while its process is gone and another one has yet to go on with it.',
        unit: 'short',
        queries: { rebuild: `max(${select('view_rebuild_running')})` },
      },
      {
        title: 'Progress',
        about:
          'Part of the log that the new generation has. A line that stands still: `tradewind projections list` tells why.',
        unit: 'percentunit',
        queries: { folded: `max(${select('view_rebuild_progress')})` },
      },
    ],
  },
});
