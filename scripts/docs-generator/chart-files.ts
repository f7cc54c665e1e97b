import { readFileSync } from 'node:fs';
import { customResourceDefinition } from '@tradewind/operator/resource/crd.ts';
import { withSharedValues, type ValuesSchema } from './chart-values.ts';
import { generalDashboards, shopDashboards } from './dashboards.ts';
import { compactJson, json } from './json.ts';

const OPERATOR_SCHEMA = 'operator/values.schema.json';
const schemaOf = (file: string) =>
  JSON.parse(readFileSync(new URL(`../../charts/${file}`, import.meta.url), 'utf8')) as ValuesSchema;

/**
 * Returns the dashboards, and the operator's resource and schema, by their path below charts/. `tradewind generate`
 * writes the shop's chart.
 */
export function chartFiles(): Map<string, string> {
  const inChart = (chart: string, all: Record<string, object>) =>
    Object.entries(all).map(([name, each]) => [`${chart}/dashboards/${name}.json`, compactJson(each)] as const);
  return new Map([
    ['operator/crds/resilientservices.json', json(customResourceDefinition())],
    ...inChart('platform', shopDashboards),
    ...inChart('system', generalDashboards),
    [OPERATOR_SCHEMA, json(withSharedValues(schemaOf(OPERATOR_SCHEMA), schemaOf('service/values.schema.json')))],
  ]);
}
