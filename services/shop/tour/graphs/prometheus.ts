import { MONITORING } from '@tradewind/deploy/cluster/addons.ts';
import { PROMETHEUS } from '@tradewind/deploy/cluster/forward.ts';
import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { openPortForward, type PortForward } from '@tradewind/kubernetes/kubectl/port-forward.ts';
import type { Line } from './lines.ts';
import type { Panel } from './panel.ts';

interface Series {
  metric: Record<string, string>;
  values: [seconds: number, value: string][];
}

/** The cluster's Prometheus, through a port-forward. */
export class Prometheus implements AsyncDisposable {
  readonly #forward: PortForward;

  static async open(cluster: Cluster): Promise<Prometheus> {
    const monitoring = { ...cluster, namespace: MONITORING.namespace };
    return new Prometheus(await openPortForward(monitoring, PROMETHEUS.service, PROMETHEUS.port));
  }

  private constructor(forward: PortForward) {
    this.#forward = forward;
  }

  /** Returns the lines of a panel from a time until now, with one point for each scrape. */
  async readLines({ queries, scrapeSeconds: step }: Panel, sinceMs: number): Promise<Line[]> {
    const start = Math.floor(sinceMs / 1_000);
    const length = Math.floor((Date.now() / 1_000 - start) / step) + 1;
    const range = { start: String(start), end: String(start + (length - 1) * step), step: String(step) };
    const ofQueries = queries.map(async ({ expression, legend }) =>
      (await this.#ask('query_range', { query: expression, ...range })).map(({ metric, values }) => {
        const byTime = new Map(values.map(([at, value]) => [at, Number(value)]));
        return {
          name: legend.replaceAll(/\{\{(\w+)\}\}/g, (_, label: string) => metric[label] ?? ''),
          values: Array.from({ length }, (_, at) => byTime.get(start + at * step) ?? Number.NaN),
        };
      }),
    );
    return (await Promise.all(ofQueries)).flat();
  }

  /** Returns the labels of the series that a query has now. */
  async findLabels(query: string): Promise<Series['metric'][]> {
    return (await this.#ask('query', { query })).map(({ metric }) => metric);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#forward.close();
  }

  async #ask(route: string, fields: Record<string, string>): Promise<Series[]> {
    const request = { method: 'POST', body: new URLSearchParams(fields), signal: AbortSignal.timeout(30_000) };
    const answer = await fetch(`${this.#forward.origin}/api/v1/${route}`, request);
    const { error, data } = (await answer.json()) as { error?: string; data?: { result: Series[] } };
    if (!data) throw new Error(`Prometheus refuses a query: ${error}`);
    return data.result;
  }
}
