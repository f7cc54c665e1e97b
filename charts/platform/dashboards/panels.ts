import type { Builder } from '@grafana/grafana-foundation-sdk/cog';
import {
  LegendDisplayMode,
  LegendPlacement,
  SortOrder,
  TooltipDisplayMode,
  VizLegendOptionsBuilder,
  VizTooltipOptionsBuilder,
} from '@grafana/grafana-foundation-sdk/common';
import {
  AnnotationQueryBuilder,
  type Dashboard,
  DashboardBuilder,
  DashboardCursorSync,
  DatasourceVariableBuilder,
  type Panel,
  QueryVariableBuilder,
  RowBuilder,
  TextBoxVariableBuilder,
  VariableRefresh,
} from '@grafana/grafana-foundation-sdk/dashboard';
import { DataqueryBuilder } from '@grafana/grafana-foundation-sdk/prometheus';
import { PanelBuilder } from '@grafana/grafana-foundation-sdk/timeseries';

const datasource = { type: 'prometheus', uid: '$datasource' };
/**
 * Grafana derives `$__rate_interval` from the data source's interval unless a query has a minimum of its own. That
 * interval says nothing about our monitors, and a rate over fewer than two scrapes has no value. So the dashboards
 * have the interval as a variable, whose default the chart replaces with that of its monitors.
 */
const scrapeInterval = { name: 'scrape_interval', default: '15s' };

const IN_NAMESPACE = 'namespace=~"$namespace"';

/** The soft maximum of the axis for each Grafana unit. Without it, Grafana draws a line at 0 on an axis up to 100. */
const softMax = { reqps: 1, ops: 1, short: 1, s: 0.01, percentunit: 0.01 };

export interface Graph {
  title: string;
  /** A description of what the graph shows, and what to look for. */
  about: string;
  unit: keyof typeof softMax;
  /** Expressions by the legend of their series. */
  queries: Record<string, string>;
}

export interface Board {
  uid: string;
  title: string;
  about: string;
  /** The series whose label `service` gives the choices of the variable `service`. Without them, the dashboard has no such variable. */
  services?: string;
  /** Graphs by the title of their row. */
  rows: Record<string, Graph[]>;
}

/**
 * Builds a selector for a metric's series in the chosen namespace. Outside of Kubernetes there is none, which `.*`
 * matches too.
 */
export function select(metric: string, ...labels: string[]): string {
  return `${metric}{${[IN_NAMESPACE, ...labels].join(', ')}}`;
}

/**
 * Limits graphs to the services that the variable `service` names.
 * @param label has the service's name in all their series
 */
export function ofChosen(graphs: Graph[], label = 'service'): Graph[] {
  const limit = (expression: string) =>
    expression.replaceAll(IN_NAMESPACE, () => `${IN_NAMESPACE}, ${label}=~"$service"`);
  return graphs.map((graph) => ({
    ...graph,
    queries: Object.fromEntries(Object.entries(graph.queries).map(([legend, each]) => [legend, limit(each)])),
  }));
}

/** Like `ofChosen`, for all rows of a dashboard. */
export function rowsOfChosen(rows: Board['rows'], label?: string): Board['rows'] {
  return Object.fromEntries(Object.entries(rows).map(([title, graphs]) => [title, ofChosen(graphs, label)]));
}

export function rate(metric: string, ...labels: string[]): string {
  return `rate(${select(metric, ...labels)}[$__rate_interval])`;
}

/**
 * Builds a query for a counter's increase over the last four scrapes, or since the graph's last point if that is
 * longer.
 */
export function increase(metric: string, ...labels: string[]): string {
  return `increase(${select(metric, ...labels)}[$__rate_interval])`;
}

/** Builds a quantile of a histogram, by these labels. */
export function quantile(share: number, by: string[], histogram: string, ...labels: string[]): string {
  return `histogram_quantile(${share}, sum by (${['le', ...by].join(', ')}) (${rate(`${histogram}_bucket`, ...labels)}))`;
}

/** Builds a query for a value that all replicas read from the same place, so that it counts once in each namespace. */
export function shared(by: string[], metric: string, ...labels: string[]): string {
  return `sum by (${by.join(', ')}) (max by (${['namespace', ...by].join(', ')}) (${select(metric, ...labels)}))`;
}

/**
 * Labels a series by the called service. If Prometheus gives `service` to the scraped process, it keeps the metric's
 * own label as `exported_service`.
 */
export function called(expression: string): string {
  return `label_replace(${expression}, "service", "$1", "exported_service", "(.+)")`;
}

/** Selects the series of the called services that the variable `service` names, and labels them as `called` does. */
export function ofCalled(build: typeof select, metric: string, ...labels: string[]): string {
  const scraped = build(metric, 'exported_service=~"$service"', ...labels);
  return called(`${scraped} or ${build(metric, 'exported_service=""', 'service=~"$service"', ...labels)}`);
}

/** Gives the series of each service and endpoint the label `replica`: the pod at that address, or else the address. */
export function byReplica(expression: string): string {
  const copy = (of: string, to: string, from: string, pattern: string) =>
    `label_replace(${of}, "${to}", "$1", "${from}", "${pattern}")`;
  const targets = copy(copy(select('up', 'pod!=""'), 'ip', 'instance', '(.+):[0-9]+'), 'replica', 'pod', '(.+)');
  // A new pod can get the address of one whose series has not ended yet.
  const pods = `topk by (ip) (1, group by (ip, replica) (${targets}))`;
  const named = `${copy(expression, 'ip', 'endpoint', '.*://(.+):[0-9]+')} * on (ip) group_left (replica) ${pods}`;
  return `${named} or on (service, endpoint) ${copy(expression, 'replica', 'endpoint', '(?:.*://)?(.+)')}`;
}

/** Labels a series by its pod or, where there are no pods, by the scraped instance. */
export function byProcess(expression: string): string {
  return `label_replace(label_replace(${expression}, "process", "$1", "instance", "(.+)"), "process", "$1", "pod", "(.+)")`;
}

export function dashboard({ uid, title, about, services, rows }: Board): Dashboard {
  const board = new DashboardBuilder(title)
    .uid(uid)
    .description(about)
    .tags(['tradewind'])
    .refresh('5s')
    .time({ from: 'now-15m', to: 'now' })
    .timezone('browser')
    .tooltip(DashboardCursorSync.Crosshair)
    .withVariable(new DatasourceVariableBuilder('datasource').label('Prometheus').type('prometheus'))
    .withVariable(
      new QueryVariableBuilder('namespace')
        .label('Namespace')
        .datasource(datasource)
        // The operator may run in a namespace without any of our services.
        .query('label_values({__name__=~"service_active|scaling_replicas"}, namespace)')
        .refresh(VariableRefresh.OnTimeRangeChanged)
        .multi(true)
        .includeAll(true)
        .allValue('.*')
        .current({ selected: true, text: 'All', value: '$__all' }),
    )
    .withVariable(
      new TextBoxVariableBuilder(scrapeInterval.name)
        .label('Scrape interval')
        .description('How often Prometheus scrapes the services. With a shorter value than that, rates have gaps.')
        .defaultValue(scrapeInterval.default),
    )
    .annotation(operatorMarks());
  if (services) board.withVariable(serviceVariable(services));
  for (const [name, graphs] of Object.entries(rows)) {
    board.withRow(new RowBuilder(name));
    for (const graph of graphs) board.withPanel(panel(graph, 24 / graphs.length));
  }
  const built = board.build();
  return { ...built, panels: built.panels?.map((each, at) => ({ ...each, id: at + 1 })) ?? [] };
}

/** Marks on each graph what the operator has done. The gauge's value is the time, so a mark does not wait for a scrape. */
function operatorMarks(): AnnotationQueryBuilder {
  return new AnnotationQueryBuilder()
    .name('Operator')
    .datasource(datasource)
    .iconColor('orange')
    .expr(`1000 * max by (deployment, reason) (${select('operator_last_event_timestamp_seconds')})`)
    .useValueForTime(true)
    .titleFormat('{{reason}}')
    .textFormat('{{deployment}}');
}

function serviceVariable(series: string): QueryVariableBuilder {
  return new QueryVariableBuilder('service')
    .label('Service')
    .datasource(datasource)
    .query(`query_result(group by (service) (${series}))`)
    .regex('/service="([^"]+)"/')
    .refresh(VariableRefresh.OnTimeRangeChanged)
    .multi(true)
    .includeAll(true)
    .allValue('.*')
    .current({ selected: true, text: 'All', value: '$__all' });
}

function panel({ title, about, unit, queries }: Graph, width: number): Builder<Panel> {
  const drawn = new PanelBuilder()
    .title(title)
    .description(about)
    .datasource(datasource)
    .unit(unit)
    .interval(`$${scrapeInterval.name}`)
    // `min` and `max` would be hard limits, which hide a failed ledger check (-1) and an overspent budget.
    .axisSoftMin(0)
    .axisSoftMax(softMax[unit])
    .fillOpacity(8)
    .span(width)
    .height(8)
    .legend(
      new VizLegendOptionsBuilder()
        .showLegend(true)
        .displayMode(LegendDisplayMode.List)
        .placement(LegendPlacement.Bottom),
    )
    .tooltip(new VizTooltipOptionsBuilder().mode(TooltipDisplayMode.Multi).sort(SortOrder.Descending));
  Object.entries(queries).forEach(([legend, expression], at) =>
    drawn.withTarget(
      new DataqueryBuilder()
        .refId(String.fromCharCode(65 + at))
        .datasource(datasource)
        .expr(expression)
        .legendFormat(legend)
        .range()
        .interval(`$${scrapeInterval.name}`)
        // Exemplars add a point for each recorded trace, with a link to it.
        .exemplar(expression.includes('histogram_quantile')),
    ),
  );
  return drawn;
}

/** Makes Grafana's import dialog ask for a Prometheus, which becomes the default of the variable `datasource`. */
export function forImport(board: Dashboard): Dashboard & { __inputs: object[] } {
  const name = 'DS_PROMETHEUS';
  const current = { selected: true, text: `\${${name}}`, value: `\${${name}}` };
  const list = board.templating?.list?.map((each) => (each.type === 'datasource' ? { ...each, current } : each));
  return {
    __inputs: [{ name, label: 'Prometheus', type: 'datasource', pluginId: 'prometheus', pluginName: 'Prometheus' }],
    ...board,
    templating: { list: list ?? [] },
  };
}
