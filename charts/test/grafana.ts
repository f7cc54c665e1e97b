import { readDuration } from '@tradewind/messages/duration.ts';
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';

/** The parts of a dashboard's JSON that tests read. */
export interface DashboardModel {
  title: string;
  time: { from: string };
  templating: { list: { name: string; type: string; query: string; current?: { value: string } }[] };
  panels: PanelModel[];
}

interface PanelModel {
  title: string;
  interval?: string;
  targets?: TargetModel[];
  fieldConfig?: {
    defaults: { unit: string; min?: number; max?: number; custom: { axisSoftMin?: number; axisSoftMax?: number } };
  };
}

interface TargetModel {
  legendFormat: string;
  expr: string;
  interval?: string;
}

/** The range query that Grafana sends to Prometheus for one query of a panel. */
export interface RangeQuery {
  name: string;
  /** The PromQL expression, with its variables replaced. */
  expression: string;
  rangeSeconds: number;
  stepSeconds: number;
}

interface StackValues {
  prometheus?: { prometheusSpec?: { scrapeInterval?: string } };
  grafana?: {
    sidecar?: { datasources?: { defaultDatasourceScrapeInterval?: string } };
    additionalDataSources?: { name: string; jsonData?: { timeInterval?: string } }[];
  };
}

/** Grafana assumes this interval for a data source that names none. */
const GRAFANA_INTERVAL = '15s';
/** kube-prometheus-stack gives its data source this interval unless its values name one. */
const STACK_INTERVAL = '30s';
/** Grafana asks for one point a pixel. This is the width of a narrow panel. */
const POINTS = 450;

/**
 * Returns the scrape interval of each Grafana data source that kube-prometheus-stack creates.
 * @param file the stack's Helm values; without it, the stack's defaults apply
 */
export function readDataSourceIntervals(file?: URL): Record<string, string> {
  const { prometheus, grafana = {} } = (file ? parse(readFileSync(file, 'utf8')) : {}) as StackValues;
  const own =
    grafana.sidecar?.datasources?.defaultDatasourceScrapeInterval ?? prometheus?.prometheusSpec?.scrapeInterval;
  const additional = (grafana.additionalDataSources ?? []).map(
    ({ name, jsonData }) => [name, jsonData?.timeInterval ?? GRAFANA_INTERVAL] as const,
  );
  return { Prometheus: own ?? STACK_INTERVAL, ...Object.fromEntries(additional) };
}

/**
 * Returns the queries that Grafana 12 sends when somebody opens the dashboard. The browser computes an interval from
 * the panel's minimum interval, or else the data source's. If a query has its own minimum, the server
 * (pkg/promlib/models) uses it both as the step and as the scrape interval in `$__rate_interval`. Otherwise the step is
 * the browser's interval, and the scrape interval is the data source's.
 */
export function planQueries(dashboard: DashboardModel, dataSourceInterval: string): RangeQuery[] {
  const rangeSeconds = toSeconds(dashboard.time.from.replace('now-', ''));
  const resolve = (interval: string) =>
    toSeconds(dashboard.templating.list.find(({ name }) => `$${name}` === interval)?.query ?? interval);
  const fromWidth = rangeSeconds / POINTS;
  return dashboard.panels.flatMap(({ title, interval, targets = [] }) =>
    targets.map(({ legendFormat, expr, interval: minStep }) => {
      const ofBrowser = Math.max(fromWidth, resolve(interval ?? dataSourceInterval));
      const scrape = resolve(minStep ?? dataSourceInterval);
      const rateMs = 1_000 * Math.max(ofBrowser + scrape, 4 * scrape);
      return {
        name: `${dashboard.title}: ${title} (${legendFormat})`,
        expression: expr.replaceAll('$__rate_interval', `${rateMs}ms`).replaceAll(/\$(namespace|service)/g, '.*'),
        rangeSeconds,
        stepSeconds: minStep === undefined ? ofBrowser : Math.max(fromWidth, scrape),
      };
    }),
  );
}

/** Converts a duration such as `500ms`, `15s` or `1m` to seconds. */
export function toSeconds(duration: string): number {
  const ms = readDuration(duration);
  if (ms === undefined) throw new Error(`${duration} is no duration`);
  return ms / 1_000;
}
