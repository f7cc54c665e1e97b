import path from 'node:path';
import { expect, test } from '@jest/globals';
import { describeWith } from '../../../test/harness/describe-with.ts';
import {
  planQueries,
  readDataSourceIntervals,
  toSeconds,
  type DashboardModel,
  type RangeQuery,
} from '../../test/grafana.ts';
import { renderManifests } from '../../test/helm.ts';
import type { Manifest } from '../../test/manifest.ts';
import { runPromtool } from '../../test/promtool.ts';

const addons = readDataSourceIntervals(new URL('../../../k8s/addons/kube-prometheus-stack.yaml', import.meta.url));
const TOUR = path.join(import.meta.dirname, '../../../k8s/values/tour.yaml');
/**
 * The scrape intervals of our addons' data sources, of a stack with its default values, and of one that scrapes often.
 */
const dataSources = [...Object.values(addons), ...Object.values(readDataSourceIntervals()), '5s'];
/** The series begin this many scrapes before the graph does. */
const LEAD = 20;

function readDashboards(manifests: Manifest[]): DashboardModel[] {
  return manifests
    .filter(({ kind, metadata }) => kind === 'ConfigMap' && metadata.name.startsWith('dashboard-'))
    .flatMap(({ data = {} }) => Object.values(data).map((text) => JSON.parse(text) as DashboardModel));
}

/** Returns the intervals at which Prometheus scrapes our own processes, in seconds. */
function readScrapeIntervals(manifests: Manifest[]): number[] {
  const endpoints = manifests
    .filter(({ kind }) => kind === 'ServiceMonitor')
    .flatMap(({ spec }) => (spec as { endpoints: { port: string; interval: string }[] }).endpoints);
  return [...new Set(endpoints.filter(({ port }) => port === 'admin').map(({ interval }) => toSeconds(interval)))];
}

/** Returns a counter for each range selector of the queries. A pattern such as `5..` serves as the label's value. */
function findCounters(queries: RangeQuery[]): string[] {
  const selectors = queries.flatMap(({ expression }) => expression.match(/\w+\{[^}]*\}(?=\[)/g) ?? []);
  return [...new Set(selectors)]
    .map((selector) => selector.replaceAll('=~', '='))
    .flatMap((series) => (series.includes('_bucket{') ? withEach(series, 'le', ['1', '+Inf']) : series))
    .flatMap((series) => (series.startsWith('balancer_requests') ? withEach(series, 'endpoint', ['a', 'b']) : series));
}

function withEach(series: string, label: string, values: string[]): string[] {
  return values.map((value) => series.replace('}', `, ${label}="${value}"}`));
}

/**
 * Lets Prometheus count the points of each line while all counters grow steadily and one scrape fails. A point at 0
 * counts as missing, because some queries draw 0 in the place of a gap.
 * @returns what promtool says
 */
function countPoints(queries: RangeQuery[], scrapeSeconds: number): string {
  const scrapes = Math.ceil(Math.max(...queries.map(({ rangeSeconds }) => rangeSeconds)) / scrapeSeconds);
  const values = `0+10x${LEAD + 4} _ ${(LEAD + 6) * 10}+10x${scrapes}`;
  const promql_expr_test = queries.map(({ expression, rangeSeconds, stepSeconds }) => {
    const points = Math.floor(rangeSeconds / stepSeconds);
    const line = `((${expression}) > 0)[${points * stepSeconds}s:${stepSeconds}s]`;
    return {
      expr: `min(count_over_time(${line}))`,
      // Prometheus 2 and 3 disagree about a step at the very start of a range, so the range begins between two.
      eval_time: `${(LEAD * scrapeSeconds + rangeSeconds) * 1_000 + 500}ms`,
      exp_samples: [{ labels: '{}', value: points }],
    };
  });
  const input_series = findCounters(queries).map((series) => ({ series, values }));
  const interval = `${scrapeSeconds}s`;
  const tests = [{ interval, input_series, promql_expr_test }];
  return runPromtool({ groups: [] }, { evaluation_interval: interval, tests });
}

describeWith('helm', () => {
  describeWith('prometheus', () => {
    test.each([
      { values: "the chart's defaults", args: [] },
      { values: 'the values of make up and skaffold dev', args: ['--values', TOUR] },
      { values: 'one service that is scraped seldom', args: ['--set', 'orders.monitor.interval=2m'] },
    ])('no rate has a gap with $values, whatever interval the data source has', ({ args }) => {
      const manifests = renderManifests([], ...args);
      const planned = readDashboards(manifests).flatMap((each) =>
        dataSources.flatMap((interval) => planQueries(each, interval)),
      );
      const rates = planned.filter(({ expression }) => expression.includes('ms]'));
      const distinct = [...new Map(rates.map((each) => [JSON.stringify(each), each])).values()];
      expect(distinct.length).toBeGreaterThan(20);
      for (const seconds of readScrapeIntervals(manifests)) expect(countPoints(distinct, seconds)).toContain('SUCCESS');
    });
  });

  test.each(Object.entries(addons))(
    'on the tour, %s draws a point every 5 s and rates over 20 s, so that a failure shows soon',
    (_name, interval) => {
      const manifests = renderManifests([], '--values', TOUR);
      const queries = readDashboards(manifests).flatMap((each) => planQueries(each, interval));
      expect(readScrapeIntervals(manifests)).toEqual([5]);
      expect(new Set(queries.map(({ stepSeconds }) => stepSeconds))).toEqual(new Set([5]));
      expect(new Set(queries.flatMap(({ expression }) => expression.match(/\[\w+\]/g) ?? []))).toEqual(
        new Set(['[20000ms]']),
      );
    },
  );
});
