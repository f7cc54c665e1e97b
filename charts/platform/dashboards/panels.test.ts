import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { shopDashboards } from '../../../scripts/docs-generator/dashboards.ts';
import { dashboards } from '../../test/dashboard.ts';
import type { DashboardModel } from '../../test/grafana.ts';

const names = [...dashboards, 'scaling'];
const read = (file: string) => readFileSync(new URL(file, import.meta.url), 'utf8');
const inChart = (name: string) =>
  JSON.parse(read(name in shopDashboards ? `${name}.json` : `../../system/dashboards/${name}.json`)) as DashboardModel;

test.each(names)('no axis of %s cuts a line off, or reaches up to 100 for a line at 0', (name) => {
  const { panels } = inChart(name);
  const axes = panels.flatMap(({ title, fieldConfig }) => (fieldConfig ? [{ title, ...fieldConfig.defaults }] : []));
  expect(axes.length).toBeGreaterThan(0);
  // Grafana takes `min` and `max` as hard limits, and gives the unit `bool` an axis from 0 to 1.
  expect(axes.filter(({ min, max, unit }) => min !== undefined || max !== undefined || unit === 'bool')).toEqual([]);
  expect(axes.filter(({ custom }) => custom.axisSoftMin !== 0 || !custom.axisSoftMax)).toEqual([]);
});

test.each(names)('an import of %s asks for a Prometheus, and every panel then reads from that one', (name) => {
  const text = read(`../../../k8s/dashboards/${name}.json`);
  const { __inputs: inputs } = JSON.parse(text) as { __inputs: { name: string }[] };
  expect(inputs).toMatchObject([{ type: 'datasource', pluginId: 'prometheus' }]);
  // Grafana's import replaces the input's name in every string.
  const imported = JSON.parse(text.replaceAll(`\${${inputs[0]?.name}}`, 'chosen')) as DashboardModel;
  expect(imported.templating.list[0]).toMatchObject({ name: 'datasource', current: { value: 'chosen' } });
  expect(new Set(JSON.stringify(imported.panels).match(/"uid":"[^"]*"/g))).toEqual(new Set(['"uid":"$datasource"']));
  expect(imported.panels).toEqual(inChart(name).panels);
});

test.each(['requests', 'sagas', 'views', 'load-balancing', 'failover', 'brokers', 'scaling'])(
  '%s has a variable for the service, which its panels use',
  (name) => {
    const { templating, panels } = inChart(name);
    expect(templating.list.map((each) => each.name)).toContain('service');
    const narrowed = panels.filter(({ targets = [] }) => targets.some(({ expr }) => expr.includes('=~"$service"')));
    expect(narrowed.length).toBeGreaterThanOrEqual(2);
  },
);

test.each(names)('%s uses no variable that it lacks', (name) => {
  const { templating, panels } = inChart(name);
  const used = JSON.stringify(panels).match(/(?<=\$)[a-z][a-z_]+/g) ?? [];
  expect(new Set(used).difference(new Set(templating.list.map((each) => each.name)))).toEqual(new Set());
});
