import { dashboard, rate, rowsOfChosen, select, shared, type Graph } from './panels.ts';

export const parkedRecords: Graph = {
  title: 'Parked records',
  about: 'Records of the log that cannot be handled, and those behind them: `tradewind parked list`.',
  unit: 'short',
  queries: { '{{group}}': shared(['group'], 'parked_records') },
};

const byOutcome = (metric: string) => ({
  '{{service}} {{view}}: {{outcome}}': `sum by (service, view, outcome) (${rate(metric)})`,
});
const byView = (pick: 'min' | 'max', metric: string) => ({
  '{{service}} {{view}}': `${pick} by (service, view) (${select(metric)})`,
});

export const views = dashboard({
  uid: 'tradewind-views',
  title: 'Tradewind / Views and projections',
  about: 'How far each view and projection is behind the log, and what that costs its readers.',
  services: select('view_built'),
  rows: rowsOfChosen({
    Freshness: [
      {
        title: 'Behind the log',
        about: 'Records that each consumer group has not handled yet. Each view and projection has a group of its own.',
        unit: 'short',
        queries: { '{{group}}': `sum by (group) (${shared(['group', 'topic'], 'log_consumer_lag')})` },
      },
      {
        title: 'Reads that waited',
        about: 'Reads a second that waited for a write: it arrived, or the reader was told to retry (behind).',
        unit: 'reqps',
        queries: byOutcome('view_waits_total'),
      },
    ],
    Folding: [
      {
        title: 'Events',
        about: 'Records a second that were applied, had no handler (skipped), or came twice.',
        unit: 'ops',
        queries: byOutcome('view_events_total'),
      },
      parkedRecords,
    ],
    Builds: [
      {
        title: 'Built',
        about: '1 if each process can answer from its version of the view, and 0 during the first build of a version.',
        unit: 'short',
        queries: byView('min', 'view_built'),
      },
      {
        title: 'Rebuilding',
        about: '1 while a new generation is being built.',
        unit: 'short',
        queries: byView('max', 'view_rebuild_running'),
      },
      {
        title: 'Progress',
        about:
          'Part of the log that the new generation has. If a line stands still, `tradewind projections list` tells why.',
        unit: 'percentunit',
        queries: byView('max', 'view_rebuild_progress'),
      },
    ],
  }),
});
