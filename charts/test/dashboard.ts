import { readFileSync } from 'node:fs';
import path from 'node:path';

/** The dashboards about the services. */
export const dashboards = [
  'requests',
  'sagas',
  'orders',
  'load-balancing',
  'failover',
  'brokers',
  'read-models',
  'service-levels',
] as const;

export interface PanelQuery {
  panel: string;
  legend: string;
  expression: string;
}

/** Returns the queries of a generated dashboard, in the order of its panels. */
export function readQueries(dashboard: (typeof dashboards)[number] | 'scaling'): PanelQuery[] {
  const file = path.join(import.meta.dirname, `../../k8s/dashboards/${dashboard}.json`);
  const { panels } = JSON.parse(readFileSync(file, 'utf8')) as {
    panels: { title: string; targets?: { legendFormat: string; expr: string }[] }[];
  };
  return panels.flatMap(({ title: panel, targets = [] }) =>
    targets.map(({ legendFormat: legend, expr: expression }) => ({ panel, legend, expression })),
  );
}
