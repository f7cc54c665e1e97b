import { appendFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import type * as PromClient from 'prom-client';

/** A metric as it is declared. A page of metrics shows labels only once something was counted. */
export interface ProbedMetric {
  name: string;
  type: string;
  labelNames: string[];
  buckets?: number[];
}

const { Registry } = createRequire(path.resolve(process.argv[1] ?? 'package.json'))('prom-client') as typeof PromClient;
const { getMetricsAsArray } = Registry.prototype;
const written = new Set<string>();

// Every way of scraping a registry asks for this list, so the probe sees the metrics that are served.
Registry.prototype.getMetricsAsArray = function (this: PromClient.Registry & { _defaultLabels?: object }) {
  const metrics = getMetricsAsArray.call(this);
  for (const { name, type, labelNames, buckets } of metrics as object[] as Partial<ProbedMetric>[]) {
    const labels = [...(labelNames ?? []), ...Object.keys(this._defaultLabels ?? {})];
    const line = `${JSON.stringify({ name, type, labelNames: labels, buckets })}\n`;
    if (!written.has(line)) appendFileSync(process.env.PROBE_OUTPUT ?? '', line);
    written.add(line);
  }
  return metrics;
};
