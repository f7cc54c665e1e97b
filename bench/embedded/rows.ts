import { cpus } from 'node:os';
import { row, type Goal, type BenchmarkRow } from '../result.ts';
import { summarize, type Better } from '../statistics.ts';
import type { ProgramMeasurement } from './measure-program.ts';
import type { PhaseResults } from './turns.ts';
import { describeStall } from './stall.ts';

export const OURS = 'Tradewind';

interface Metric {
  what: string;
  unit: string;
  better: Better;
  of(measured: ProgramMeasurement): number | undefined;
}

const cost = (what: string, unit: string, of: Metric['of']): Metric => ({ what, unit, better: 'lower', of });

const METRICS = {
  rate: { what: 'orders settled', unit: '1/s', better: 'higher', of: (each) => each.perSecond },
  p50: cost('placed → settled, p50', 'ms', (each) => each.latency.p50),
  p99: cost('placed → settled, p99', 'ms', (each) => each.latency.p99),
  cpu: cost('CPU per order', 'ms', (each) => each.nodeMs + each.serverMs),
  memory: cost('memory, all processes (PSS)', 'MB', (each) => each.megabytes),
  statements: cost('statements per order', 'statements', (each) => each.counts?.statements),
  wal: cost('WAL per order', 'KB', (each) => each.counts?.walKilobytes),
  kept: cost('disk kept per order', 'KB', (each) => each.counts?.keptKilobytes),
} satisfies Record<string, Metric>;

/** The metrics to show. Each maps a peer's name to the goal for that peer's row. */
export type Shown = Partial<Record<keyof typeof METRICS, Record<string, Goal>>>;

/**
 * Builds one result row for each metric and peer.
 * @param load says under which load they were measured
 * @param noun what the load consists of
 */
export function rows(results: PhaseResults | undefined, load: string, shown: Shown, noun = 'order'): BenchmarkRow[] {
  const { [OURS]: ours = [], ...peers } = Object.fromEntries(results ?? []);
  return Object.entries(shown).flatMap(([metric, goals]) => {
    const { what, of, ...figure }: Metric = METRICS[metric as keyof Shown];
    const values = (turns: ProgramMeasurement[]) => turns.map((each) => of(each) ?? NaN);
    return Object.entries(peers).map(([name, turns]) =>
      row({
        ...figure,
        what: `${load}: ${what.replace('order', noun)}`,
        ours: values(ours),
        peer: { name, values: values(turns) },
        ...(goals[name] && { goal: goals[name] }),
      }),
    );
  });
}

/** Describes what limited each program, in one sentence each. */
export function describeLimits(results: PhaseResults | undefined): string {
  return [...(results ?? [])]
    .flatMap(([name, turns]) => [describeLimit(name, turns), ...describeStalls(name, turns)])
    .join(' ');
}

function describeStalls(name: string, turns: ProgramMeasurement[]): string[] {
  return turns.flatMap(({ stall }, at) => (stall ? `In turn ${at + 1} of ${name}, ${describeStall(stall)}.` : []));
}

function describeLimit(name: string, turns: ProgramMeasurement[]): string {
  const middle = (of: (turn: ProgramMeasurement) => number) => summarize(turns.map(of)).median;
  const [node, servers] = [middle((each) => each.nodeMs), middle((each) => each.serverMs)];
  const full = middle((each) => each.cores + each.loadCores) >= 0.85 * cpus().length;
  return (
    `${name} used ${middle((each) => each.cores).toFixed(2)} cores (${Math.round((100 * node) / (node + servers))} % in Node), the load generator ` +
    `${middle((each) => each.loadCores).toFixed(2)} of ${cpus().length}: ${
      full
        ? 'the processors are full, so its CPU time decides its rate'
        : 'the rest was idle, or went to the kernel and other programs'
    }.`
  );
}
