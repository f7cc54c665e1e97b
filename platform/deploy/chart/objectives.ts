import type { Objective } from '@tradewind/core/services/objective.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { objectivesOf, serviceLevelRules } from '@tradewind/run/running-system/service-levels.ts';

/** Returns the key of an objective in the chart's values: `readModel` for `read-model`. */
export function objectiveKey({ name }: Objective): string {
  return name.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase());
}

/** Lists a release's objectives. The gateway's availability belongs to the release that has the gateway. */
export function chartObjectives(system: System): readonly Objective[] {
  return system.partOf === undefined ? objectivesOf(system) : (system.objectives ?? []);
}

/** Builds the Prometheus recording rules for the chart, with a reference to its values in place of each number. */
export function chartRules(system: System): object[] {
  const value = (objective: Objective, field: string) =>
    `{{ .Values.alerts.objectives.${objectiveKey(objective)}.${field} }}`;
  const rules = serviceLevelRules([...chartObjectives(system)], '{{ .Release.Namespace }}', (objective) => ({
    percent: value(objective, 'percent'),
    withinSeconds: value(objective, 'withinSeconds'),
  }));
  // The release with the servers computes the burn rates of all objectives in its namespace.
  return rules.filter(({ labels }) => system.partOf === undefined || 'objective' in labels);
}

/** Returns the data from which the chart renders each objective's alerts. */
export function objectiveAlerts(system: System): object {
  return Object.fromEntries(
    chartObjectives(system).map(({ name, alert, summary, measuresTime = false }) => [
      name,
      { alert, summary, measuresTime },
    ]),
  );
}

/** Returns the schema of `alerts.objectives`. */
export function objectivesSchema(system: System): object {
  const closed = (properties: object) => ({ type: 'object', additionalProperties: false, properties });
  const schemaOf = ({ within }: Objective) =>
    closed({
      percent: { type: 'number', minimum: 95, exclusiveMaximum: 100 },
      ...(within && {
        withinSeconds: within.choices ? { enum: within.choices } : { type: 'number', exclusiveMinimum: 0 },
      }),
    });
  return closed(Object.fromEntries(chartObjectives(system).map((each) => [objectiveKey(each), schemaOf(each)])));
}
