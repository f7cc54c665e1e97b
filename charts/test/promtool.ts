import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { stringify } from 'yaml';

/** Input series for promtool: each key is a name with labels, and each value lists one sample for each interval. */
export type GivenSeries = Record<string, string>;

interface AlertTest {
  /** The rules, as in the spec of a PrometheusRule. */
  rules: unknown;
  series: GivenSeries;
  /** The interval between two values of a series, and between two evaluations of the rules. */
  interval: string;
  /** Alerts that fire at a time, each as its name and severity, and no others. */
  firing: Record<string, string[]>;
}

/** Lets Prometheus itself judge which alerts fire. @returns what it says: `SUCCESS`, or what it found instead */
export function testAlerts({ rules, series, interval, firing }: AlertTest): string {
  const promql_expr_test = Object.entries(firing).map(([eval_time, alerts]) => ({
    expr: 'group by (alertname, severity) (ALERTS{alertstate="firing"})',
    eval_time,
    exp_samples: alerts.map((alert) => {
      const [alertname, severity] = alert.split(' ');
      return { labels: `{alertname="${alertname}", severity="${severity}"}`, value: 1 };
    }),
  }));
  const input_series = Object.entries(series).map(([name, values]) => ({ series: name, values }));
  return runPromtool(rules, { evaluation_interval: interval, tests: [{ interval, input_series, promql_expr_test }] });
}

/**
 * Runs promtool's rule tests.
 * @param tests in promtool's format, without the rule files
 */
export function runPromtool(rules: unknown, tests: object): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'tradewind-promtool-'));
  try {
    writeFileSync(path.join(folder, 'rules.yaml'), stringify(rules));
    const group_eval_order = ['tradewind-service-levels', 'tradewind'];
    const file = path.join(folder, 'test.yaml');
    writeFileSync(file, stringify({ rule_files: ['rules.yaml'], group_eval_order, ...tests }));
    const { stdout, stderr } = spawnSync('promtool', ['test', 'rules', file], { encoding: 'utf8' });
    return stdout + stderr;
  } finally {
    rmSync(folder, { recursive: true });
  }
}
