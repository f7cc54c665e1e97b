import type { Objective } from '@tradewind/core/services/objective.ts';
import type { System } from '@tradewind/core/systems/system.ts';

interface RecordingRule {
  record: string;
  expr: string;
  labels: Record<string, string>;
}

/** Gives an objective's numbers as text, so that a Helm template expression can stand for each. */
type Levels = (objective: Objective) => { percent: string; withinSeconds: string };

const WINDOWS = ['30m', '1h', '6h', '3d', '30d'];

const availability: Objective = {
  name: 'availability',
  description: 'Percentage of requests to the gateway that are answered without a 5xx status.',
  percent: 99.9,
  alert: 'TradewindRequestsBudgetBurns',
  summary: 'Requests fail',
  measure({ namespace }) {
    const rate = (more: string) =>
      `sum(rate(http_requests_total{namespace="${namespace}", service="gateway"${more}}[5m]))`;
    return { events: rate(''), errors: `${rate(', status=~"5.."')} or vector(0)` };
  },
};

/** Lists a system's service level objectives: the gateway's availability, and those that it declares. */
export function objectivesOf({ objectives = [] }: Pick<System, 'objectives'>): Objective[] {
  return [availability, ...objectives];
}

const declaredLevels: Levels = ({ percent, within }) => ({
  percent: `${percent}`,
  withinSeconds: `${within?.seconds}`,
});

/**
 * Builds Prometheus recording rules for the burn rate of each objective's error budget; a rate of 1 uses it up in
 * exactly 30 days. Without any events, the rate is 0. Alerts and the dashboard read these series.
 * @param namespace the series' label `namespace`. Outside of Kubernetes it is empty, which matches series without it.
 */
export function serviceLevelRules(objectives: Objective[], namespace = '', levelsOf = declaredLevels): RecordingRule[] {
  const here = `{namespace="${namespace}"}`;
  const measured = objectives.flatMap((objective): RecordingRule[] => {
    const { percent, withinSeconds } = levelsOf(objective);
    const { events, errors } = objective.measure({ namespace, withinSeconds });
    const labels = { namespace, objective: objective.name };
    return [
      { record: 'tradewind:objective:ratio', expr: `vector(${percent} / 100)`, labels },
      { record: 'tradewind:objective_events:rate5m', expr: events, labels },
      { record: 'tradewind:objective_errors:rate5m', expr: errors, labels },
    ];
  });
  const burn = (window: string, of: (metric: string) => string): RecordingRule => ({
    record: `tradewind:error_budget_burn:rate${window}`,
    expr:
      `${of('tradewind:objective_errors:rate5m')} / (${of('tradewind:objective_events:rate5m')} > 0)` +
      ` / (1 - tradewind:objective:ratio${here}) or 0 * tradewind:objective:ratio${here}`,
    labels: { namespace },
  });
  return [
    ...measured,
    burn('5m', (metric) => `${metric}${here}`),
    ...WINDOWS.map((window) => burn(window, (metric) => `sum_over_time(${metric}${here}[${window}])`)),
  ];
}
