import { dashboard, select, type Graph } from './panels.ts';

const WINDOWS = ['5m', '1h', '6h', '3d'];
const burn = (window: string, ...labels: string[]) => select(`tradewind:error_budget_burn:rate${window}`, ...labels);
/**
 * Builds the burn rate queries of an objective, one for each window: a short one shows what happens now, a long one
 * what it costs.
 */
const burnRates = (objective: string) =>
  Object.fromEntries(WINDOWS.map((window) => [window, `max(${burn(window, `objective="${objective}"`)})`]));
const objective = select('tradewind:objective:ratio');
const lastFound = (verdict: string) =>
  `max(${select('tradewind_ledger_verdict_timestamp_seconds', `verdict="${verdict}"`)})`;

const serviceLevelsWith = (ownObjectives: Graph[]) =>
  dashboard({
    uid: 'tradewind-service-levels',
    title: 'Tradewind / Service levels',
    about: 'What clients may expect within 30 days, and how much of what that leaves for failures is used up.',
    rows: {
      'Last 30 days': [
        {
          title: 'Error budget left',
          about: 'Remaining share of the failures that each objective allows. Below 0, the objective is missed.',
          unit: 'percentunit',
          queries: { '{{objective}}': `min by (objective) (1 - ${burn('30d')})` },
        },
        {
          title: 'Failures',
          about: 'Share of requests, events or time that failed, and the most that the objective allows.',
          unit: 'percentunit',
          queries: {
            '{{objective}}': `max by (objective) (${burn('30d')} * (1 - ${objective}))`,
            '{{objective}}: allowed': `max by (objective) (1 - ${objective})`,
          },
        },
      ],
      'Burn rates': [
        {
          title: 'Availability',
          about:
            'Requests that fail. 1 uses the budget up in just 30 days; above 14.4 in 5 minutes and an hour, somebody is called.',
          unit: 'short',
          queries: burnRates('availability'),
        },
        ...ownObjectives,
      ],
      Ledger: [
        {
          title: 'Last verdict',
          about:
            'Verdict of the last ledger check in the console: 1 if the books agree, -1 if they do not, 0 before the first one.',
          unit: 'short',
          queries: { verdict: `sgn(${lastFound('holds')} - ${lastFound('breached')})` },
        },
      ],
    },
  });

export const generalServiceLevels = serviceLevelsWith([]);

export const serviceLevels = serviceLevelsWith([
  {
    title: 'Settlement',
    about: 'Orders that are settled late.',
    unit: 'short',
    queries: burnRates('settlement'),
  },
  {
    title: 'Read model',
    about: 'Time in which readers see old orders.',
    unit: 'short',
    queries: burnRates('read-model'),
  },
]);
