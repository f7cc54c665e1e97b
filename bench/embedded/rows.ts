import { cpus } from 'node:os';
import { row, type Goal, type BenchmarkRow } from '../result.ts';
import { summarize, type Better } from '../statistics.ts';
import type { ProgramMeasurement } from './measure-program.ts';

const METRICS = [
  { what: 'orders settled', unit: '1/s', better: 'higher', of: (each) => each.perSecond },
  { what: 'placed → settled, p50', unit: 'ms', better: 'lower', of: (each) => each.latency.p50 },
  { what: 'placed → settled, p95', unit: 'ms', better: 'lower', of: (each) => each.latency.p95 },
  { what: 'placed → settled, p99', unit: 'ms', better: 'lower', of: (each) => each.latency.p99 },
  { what: 'CPU per order', unit: 'ms', better: 'lower', of: (each) => each.nodeMs + each.serverMs },
  { what: 'of it Node', unit: 'ms', better: 'lower', of: (each) => each.nodeMs },
  { what: 'of it servers', unit: 'ms', better: 'lower', of: (each) => each.serverMs },
  { what: 'memory, all processes (PSS)', unit: 'MB', better: 'lower', of: (each) => each.megabytes },
] as const satisfies { what: string; unit: string; better: Better; of: (slice: ProgramMeasurement) => number }[];

/** By what is measured, and the peer in whose row they stand. */
export type Goals = Partial<Record<(typeof METRICS)[number]['what'], Record<string, Goal>>>;

export interface Sides {
  ours: ProgramMeasurement[];
  peers: Map<string, ProgramMeasurement[]>;
}

/** One row for each metric and peer. */
export function rows({ ours, peers }: Sides, goals: Goals): BenchmarkRow[] {
  return METRICS.flatMap(({ of, ...figure }) =>
    [...peers].map(([name, slices]) => {
      const goal = goals[figure.what]?.[name];
      return row({ ...figure, ours: ours.map(of), peer: { name, values: slices.map(of) }, ...(goal && { goal }) });
    }),
  );
}

/** One sentence for each program: what limited it. */
export function describeLimits({ ours, peers }: Sides): string {
  return [['Ours', ours] as const, ...peers].map(([name, slices]) => describeLimit(name, slices)).join(' ');
}

function describeLimit(name: string, slices: ProgramMeasurement[]): string {
  const middle = (of: (slice: ProgramMeasurement) => number) => summarize(slices.map(of)).median;
  const [node, servers] = [middle((each) => each.nodeMs), middle((each) => each.serverMs)];
  const full = middle((each) => each.cores + each.loadCores) >= 0.85 * cpus().length;
  return (
    `${name} used ${middle((each) => each.cores).toFixed(2)} cores (${Math.round((100 * node) / (node + servers))} % in Node), the load generator ` +
    `${middle((each) => each.loadCores).toFixed(2)} of ${cpus().length}: ${
      full
        ? 'the processors are full, so what an order costs in CPU decides its rate'
        : 'the rest was idle, or went to the kernel and other programs'
    }.`
  );
}
