import type { Outcomes } from '@tradewind/shop/demo/outcomes.ts';

/** The measurements at one rate of orders; 0 is idle. */
export interface RateMeasurement {
  rate: number;
  /** The orders that settled per second. */
  settled: number;
  latency: Outcomes['latency'] | undefined;
  keptUp: boolean;
  /** The resource usage of each service or server, for all its pods together. */
  pods: Map<string, { pods: number; cores: number; megabytes: number }>;
}

const SATURATED_SHARE = 0.6;

const INTRODUCTION = `# What a cluster carries

Written by \`make e2e-rate TOPOLOGY=kind\`. A Job in the cluster sends orders at a steady rate, and kubelets measure the CPU and
memory of pods. A rate is kept up with when 99 of 100 orders settle within 5 s, and no more of them are in flight at
the end than at the start. A minute of load comes first and does not count, and all orders of one rate settle before the next.
Kubernetes itself, Kafka, RabbitMQ, PostgreSQL and the load share the same cores. On a shared host, rates vary by a quarter or more from
hour to hour.

An order costs more here than in the compose topology:

- Kubernetes takes a quarter to a third of two cores, so fewer orders come, and fewer share a commit or a request.
- With replicas, three brokers store each message, and two pods of a service each make batches of half the size. A pod also reads a saga or
  a customer again after the other one has changed it, and callers probe each pod.
- On a full node, each step of an order waits for a processor. Pods get them in proportion to their \`resources.requests.cpu\`, so request
  what the tables show, divided by the number of pods.

*One of everything* is the chart's \`values.yaml\`, and *With replicas* its \`values-failures.yaml\`. On these two cores replicas
only add cost; more were not measured. For more orders, add cores first, and start from \`values-production.yaml\`. The
[partitions](/docs/operate/scaling.md#partitions) limit the pods of a service. To lower the idle cost of a small installation, copy
\`rabbitmq.schedulers\` and \`kafka.config\` from \`values-failures.yaml\`.
`;
const SECTION = /^(?=## )/m;

/** Returns docs/evidence/capacity.md with this section replacing the one that has the same heading. */
export function capacityPage(before: string, section: string): string {
  const heading = section.slice(0, section.indexOf('\n') + 1);
  const others = before.split(SECTION).filter((each) => each.startsWith('## ') && !each.startsWith(heading));
  return `${[INTRODUCTION, ...[...others, section].sort()].map((each) => each.trimEnd()).join('\n\n')}\n`;
}

/**
 * Renders the section for one installation: all rates, and the pods' usage when idle, at the first rate, and at the
 * highest sustained one.
 */
export function capacitySection({
  measurements,
  machine,
  processors,
  at,
}: {
  measurements: RateMeasurement[];
  machine: string;
  processors: number;
  at: string;
}): string {
  const [idle, ...loaded] = measurements;
  const best = loaded.filter(({ keptUp }) => keptUp).sort((a, b) => b.rate - a.rate)[0];
  const shown = [idle, loaded[0], best]
    .filter((each, n, all) => each !== undefined && all.indexOf(each) === n)
    .filter((each) => each !== undefined);
  return [
    headingOf(idle),
    '',
    `${at} · ${machine} · ${best ? `highest rate kept up with: **${best.rate} orders/s**` : 'no rate that was tried was kept up with'}${describeLimit(best, processors)}`,
    '',
    '| orders/s | settled/s | placed → settled p50 | p99 | pods, cores | CPU an order, beyond idle | |',
    '|--:|--:|--:|--:|--:|--:|---|',
    ...measurements.map((measurement) => rateLine(measurement, coresOf(idle))),
    '',
    `| pods | ${shown.map(({ rate }) => `cores at ${rate}/s | MB`).join(' | ')} |`,
    `|---|${'--:|--:|'.repeat(shown.length)}`,
    ...[...(shown[0]?.pods.keys() ?? [])].map((name) => podLine(name, shown)),
    '',
  ].join('\n');
}

function headingOf(idle: RateMeasurement | undefined): string {
  return [...(idle?.pods.values() ?? [])].some(({ pods }) => pods > 1) ? '## With replicas' : '## One of everything';
}

function rateLine({ rate, settled, latency, keptUp, ...measurement }: RateMeasurement, idleCores: number): string {
  const cores = coresOf(measurement);
  if (!latency) return `| 0 | – | – | – | ${cores.toFixed(2)} | – | idle |`;
  const each = (1_000 * (cores - idleCores)) / settled;
  return `| ${rate} | ${settled.toFixed(1)} | ${whole(latency.p50)} ms | ${whole(latency.p99)} ms | ${cores.toFixed(2)} | ${whole(each)} ms | ${keptUp ? 'kept up' : 'too much'} |`;
}

function podLine(name: string, shown: RateMeasurement[]): string {
  const cells = shown.map(({ pods }) => {
    const { cores, megabytes } = pods.get(name) ?? { cores: NaN, megabytes: NaN };
    return `${cores.toFixed(3)} | ${whole(megabytes)}`;
  });
  return `| ${name} (${shown[0]?.pods.get(name)?.pods ?? 0}) | ${cells.join(' | ')} |`;
}

/**
 * Describes what limits the rate. CPU is the limit when pods use most of it, since Kubernetes itself and the load need
 * some too.
 */
function describeLimit(best: RateMeasurement | undefined, processors: number): string {
  const share = coresOf(best) / processors;
  return share < SATURATED_SHARE
    ? ''
    : `, where pods used ${whole(100 * share)} % of the processors, which they share with Kubernetes and the load: CPU is the limit`;
}

/** Cores of all pods except the load's, whose Job comes from the CronJob `operator`. */
function coresOf(measurement: Pick<RateMeasurement, 'pods'> | undefined): number {
  return [...(measurement?.pods ?? [])].reduce(
    (sum, [name, { cores }]) => (name === 'operator' ? sum : sum + cores),
    0,
  );
}

function whole(value: number): string {
  return Math.round(value).toLocaleString('en-US');
}
