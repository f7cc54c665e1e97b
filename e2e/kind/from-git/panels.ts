import { kubectlJson, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { planQueries, type DashboardModel } from '../../../charts/test/grafana.ts';
import type { Manifest } from '../../../charts/test/manifest.ts';

export interface Answer {
  name: string;
  expression: string;
  /** The series that have at least one number. */
  series: { metric: Record<string, string>; values: [number, string][] }[];
}

/** Sends each query of a namespace's dashboards to the cluster's Prometheus, as Grafana would. */
export async function askPanels(cluster: Cluster, prometheus: string): Promise<Answer[]> {
  const { items } = await kubectlJson<{ items: Manifest[] }>(cluster, [
    'get',
    'configmaps',
    '--selector',
    'grafana_dashboard',
  ]);
  const queries = items
    .flatMap(({ data = {} }) => Object.values(data))
    .flatMap((text) =>
      planQueries(JSON.parse(text.replaceAll('$namespace', cluster.namespace)) as DashboardModel, '30s'),
    );
  const [answers, end] = [new Array<Answer>(), Date.now() / 1_000];
  for (const { name, expression, rangeSeconds, stepSeconds } of queries) {
    const body = new URLSearchParams({
      query: expression,
      start: `${end - rangeSeconds}`,
      end: `${end}`,
      step: `${stepSeconds}`,
    });
    const reply = await fetch(`${prometheus}/api/v1/query_range`, { method: 'POST', body });
    if (!reply.ok) throw new Error(`${name}: ${await reply.text()}`);
    const { data } = (await reply.json()) as { data: { result: Answer['series'] } };
    answers.push({
      name,
      expression,
      series: data.result.filter(({ values }) => values.some(([, value]) => value !== 'NaN')),
    });
  }
  return answers;
}
