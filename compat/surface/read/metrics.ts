import { readFileSync } from 'node:fs';
import type { ProbedMetric } from '../probes/prom-client.ts';
import type { RunningPlatform } from '../running/platform.ts';
import type { RunningProcess } from '../running/processes.ts';
import type { Facts, Part } from '../surface.ts';

/**
 * Matches prom-client's own metrics, which differ between operating systems and are ignored. Two of them are kept, to
 * stand for all.
 */
const OF_THE_LIBRARY = /^(?!process_cpu_seconds_total$|nodejs_eventloop_lag_seconds$)(process|nodejs)_/;

/** Reads the metrics that each process serves at `/metrics`, with their types, labels and buckets. */
export async function readMetrics(platform: RunningPlatform, processes: RunningProcess[]): Promise<Part> {
  const facts: Facts = {};
  const embedded = { name: 'embedded', admin: platform.gateway, probed: platform.probed };
  for (const { name: source, admin, probed } of [embedded, ...processes]) {
    const answer = await fetch(`${admin}/metrics`);
    const page = await answer.text();
    if (!answer.ok) throw new Error(`/metrics of ${source} answers ${answer.status}: ${page}`);
    const lines = readFileSync(probed, 'utf8').trimEnd().split('\n');
    const metrics = lines.map((line) => JSON.parse(line) as ProbedMetric);
    for (const [name, declarations] of Map.groupBy(metrics, (metric) => metric.name)) {
      const labels = [...new Set(declarations.flatMap(({ labelNames }) => labelNames))].sort();
      if (!OF_THE_LIBRARY.test(name))
        facts[`${source} ${name}`] = { type: declarations[0]?.type, labels, buckets: declarations[0]?.buckets };
    }
  }
  return { facts };
}
