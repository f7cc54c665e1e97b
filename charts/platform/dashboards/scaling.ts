import { dashboard, quantile, rate, rowsOfChosen, select } from './panels.ts';

const max = (by: string[], metric: string) => `max by (${by.join(', ')}) (${select(metric)})`;
/**
 * Builds a query for a count of pods. The operator exports none while there is no such pod, so a scaled Deployment gets
 * a line at 0.
 */
const podCount = (metric: string) => `${max(['deployment'], metric)} or 0 * ${max(['deployment'], 'scaling_replicas')}`;
const bySignal = ['deployment', 'signal'];

export const scaling = dashboard({
  uid: 'tradewind-scaling',
  title: 'Tradewind / Scaling',
  about: 'What the operator does: how many pods each Deployment has and why, and what became of its releases.',
  services: `label_replace(${select('scaling_replicas')}, "service", "$1", "deployment", "(.+)")`,
  rows: {
    ...rowsOfChosen(
      {
        Size: [
          {
            title: 'Pods',
            about:
              'Desired replicas of each Deployment. It grows at once, and shrinks when fewer pods have sufficed for a while.',
            unit: 'short',
            queries: { '{{deployment}}': max(['deployment'], 'scaling_replicas') },
          },
          {
            title: 'Wanted',
            about: 'Replicas that each signal asks for, before minimum and maximum apply. The highest wins.',
            unit: 'short',
            queries: { '{{deployment}}: {{signal}}': max(bySignal, 'scaling_wanted_replicas') },
          },
        ],
        Reasons: [
          {
            title: 'What waits',
            about: 'Records, messages or requests, or what a query of Prometheus counts.',
            unit: 'short',
            queries: { '{{deployment}}: {{signal}}': max(bySignal, 'scaling_signal') },
          },
          {
            title: 'Pods taken out',
            about:
              'Pods that did not answer or crashed repeatedly. They have been replaced, and are kept for inspection.',
            unit: 'short',
            queries: { '{{deployment}}': podCount('pods_taken_out') },
          },
          {
            title: 'Pods suspended',
            about: 'Pods that are silent or slow. They get no traffic until they answer in time or are replaced.',
            unit: 'short',
            queries: { '{{deployment}}': podCount('pods_suspended') },
          },
        ],
        Releases: [
          {
            title: 'Canaries',
            about:
              'The phase of the latest release of each Deployment that has a canary. The legend says why one was aborted.',
            unit: 'short',
            queries: { '{{deployment}}: {{phase}} {{why}}': max(['deployment', 'phase', 'why'], 'canary_phase') },
          },
          {
            title: 'Canary beside stable pods',
            about: 'The share of requests, commands and events that went wrong since the analysis began.',
            unit: 'percentunit',
            queries: {
              '{{deployment}}: {{metric}}, {{side}}': max(['deployment', 'metric', 'side'], 'canary_failure_ratio'),
            },
          },
        ],
      },
      'deployment',
    ),
    'The operator': [
      {
        title: 'Reconciles',
        about: 'Reconciles a second. Errors that go on mean that the API server refuses the operator.',
        unit: 'ops',
        queries: { '{{reconciler}}: {{result}}': `sum by (reconciler, result) (${rate('operator_reconciles_total')})` },
      },
      {
        title: 'Duration of a reconcile',
        about: 'The 99th percentile. Scaling waits for its signals, and all of them for the API server.',
        unit: 's',
        queries: { '{{reconciler}}': quantile(0.99, ['reconciler'], 'operator_reconcile_duration_seconds') },
      },
    ],
  },
});
