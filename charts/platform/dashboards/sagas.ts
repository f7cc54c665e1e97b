import { dashboard, quantile, rate, rowsOfChosen, select, shared, type Graph } from './panels.ts';

export const waitingSagas: Graph[] = [
  {
    title: 'In progress',
    about: 'Sagas that wait for an answer, by step. One step that grows alone has a service that does not keep up.',
    unit: 'short',
    queries: { '{{step}}': shared(['step'], 'sagas_in_progress', 'waits_for="answer"') },
  },
  {
    title: 'Oldest step',
    about: 'How long the saga that waits longest has been at its step. Above 10 s, its command has been sent again.',
    unit: 's',
    queries: { '{{step}}': `max by (step) (${select('saga_oldest_step_seconds')})` },
  },
  {
    title: 'Waiting for a person',
    about: 'Sagas whose compensation failed for good: `tradewind sagas list` tells why.',
    unit: 'short',
    queries: { '{{step}}': shared(['step'], 'sagas_in_progress', 'waits_for="operator"') },
  },
];

const milestones = (state: string) => `sum by (saga) (${rate('saga_milestones_total', `state="${state}"`)})`;
const stepTime = (share: number) => ({
  '{{saga}}: {{step}}': quantile(share, ['saga', 'step'], 'saga_step_duration_seconds'),
});

export const sagas = dashboard({
  uid: 'tradewind-sagas',
  title: 'Tradewind / Sagas',
  about: 'How sagas end, where they spend their time, and which need an operator.',
  services: select('sagas_in_progress'),
  rows: rowsOfChosen({
    Outcomes: [
      {
        title: 'Started',
        about: 'New sagas a second.',
        unit: 'ops',
        queries: { '{{saga}}': milestones('started') },
      },
      {
        title: 'Confirmed and cancelled',
        about: 'Outcomes a second. In the long run there are as many as starts.',
        unit: 'ops',
        queries: { '{{saga}} confirmed': milestones('confirmed'), '{{saga}} cancelled': milestones('cancelled') },
      },
    ],
    'Time at each step': [
      {
        title: 'Usual time',
        about: "Median time from a step's command to its answer. A step that shares a commit with its saga takes none.",
        unit: 's',
        queries: stepTime(0.5),
      },
      {
        title: 'Slow answers',
        about: '95th percentile of that time. A dot leads to a trace.',
        unit: 's',
        queries: stepTime(0.95),
      },
    ],
    Waiting: waitingSagas,
    'Waiting for long': [
      {
        title: 'Waiting by design',
        about: 'Sagas that wait for an event, a time, a child or a parent.',
        unit: 'short',
        queries: {
          '{{step}} {{waits_for}}': `${shared(['step', 'waits_for'], 'sagas_in_progress', 'waits_for!~"answer|operator"')} or on () vector(0)`,
        },
      },
      {
        title: 'Overdue',
        about: 'Sagas whose command has had no answer for long: `tradewind sagas list --needs-operator`.',
        unit: 'short',
        queries: { '{{step}}': shared(['step'], 'sagas_overdue') },
      },
    ],
    'Given up and paused': [
      {
        title: 'Timed out',
        about:
          "Sagas a second that a step's limit has cancelled. A step that waited for an answer had a service that was away or slow.",
        unit: 'ops',
        queries: {
          '{{saga}}: {{step}} {{waits_for}}': `sum by (saga, step, waits_for) (${rate('sagas_timed_out_total')})`,
        },
      },
      {
        title: 'Workers that are paused or wait',
        about:
          '1 while a worker is paused, is held by its provider, or probes one that is down: `tradewind workers list`.',
        unit: 'short',
        queries: {
          '{{worker}} {{state}}': `max by (worker, state) (${select('worker_state', 'state!="running"')}) or on () vector(0)`,
        },
      },
      {
        title: 'Commands that wait',
        about:
          'Commands that have left their queue, by what they wait for. Only those that wait for a `process` need more pods.',
        unit: 'short',
        queries: {
          '{{worker}} {{state}}': `max by (worker, state) (${select('worker_commands', 'state!="running"')}) or on () vector(0)`,
        },
      },
    ],
  }),
});
