import { kubectlJson, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { readDuration } from '@tradewind/messages/duration.ts';

/** A panel of a dashboard that the chart has installed. */
export interface Panel {
  /** The path of the panel in Grafana. */
  path: string;
  title: string;
  unit: string;
  scrapeSeconds: number;
  /** The queries as Grafana sends them, each with the pattern of its legend. */
  queries: { expression: string; legend: string }[];
}

interface Dashboard {
  uid: string;
  templating: { list: { name: string; query: string }[] };
  panels: {
    id: number;
    title: string;
    fieldConfig?: { defaults: { unit: string } };
    targets?: { expr: string; legendFormat: string }[];
  }[];
}

/** A rate covers this many scrapes, as Grafana's `$__rate_interval` does. */
const SCRAPES_OF_A_RATE = 4;

/**
 * Reads a panel from the ConfigMap from which Grafana reads it.
 * @throws Error in one line
 */
export async function readPanel(cluster: Cluster, dashboard: string, title: string): Promise<Panel> {
  const name = `dashboard-${dashboard}`;
  const { data } = await kubectlJson<{ data: Record<string, string> }>(cluster, ['get', 'configmap', name]);
  const { uid, templating, panels } = JSON.parse(Object.values(data).join()) as Dashboard;
  const { id, fieldConfig, targets } = panels.find((each) => each.title === title && each.targets) ?? {};
  if (!fieldConfig || !targets)
    throw new Error(`the ConfigMap ${name} has no panel ${title}: install this version's chart`);
  const interval = templating.list.find((each) => each.name === 'scrape_interval')?.query ?? '';
  const scrapeSeconds = Number(readDuration(interval)) / 1_000;
  const fillIn = (expression: string) =>
    expression
      .replaceAll('$__rate_interval', `${SCRAPES_OF_A_RATE * scrapeSeconds}s`)
      .replaceAll('$namespace', cluster.namespace)
      .replaceAll('$service', '.*');
  return {
    path: `/d/${uid}?viewPanel=${id}&from=now-5m&to=now&refresh=5s`,
    title,
    unit: fieldConfig.defaults.unit,
    scrapeSeconds,
    queries: targets.map(({ expr, legendFormat }) => ({ expression: fillIn(expr), legend: legendFormat })),
  };
}
