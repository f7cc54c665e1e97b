import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { cpus, totalmem } from 'node:os';
import path from 'node:path';
import { compactJson } from '../scripts/docs-generator/json.ts';
import type { Picture } from './picture.ts';
import { ratio, summarize, type Better, type Spread } from './statistics.ts';

export interface BenchmarkRow {
  what: string;
  unit: string;
  ours: Spread;
  peer: (Spread & { name: string }) | null;
  /** The factor by which ours is better; null without a peer, or with `noRatio`. */
  ratio: Spread | null;
  noRatio?: string;
  goal: Goal | null;
}

/** Puts a figure of a benchmark into the opening table of docs/evidence/benchmarks.md. */
export interface Headline {
  /** The `what` of the rows to show. */
  what: string;
  /** Says what the figure is to a reader who does not see the benchmark's title. */
  label: string;
  /** The peers to show. By default, all that those rows have. */
  peers?: string[];
  /** Shows the figure in the README too. */
  readme?: boolean;
}

/** The result of a benchmark, which is the content of `results/NAME.json`. */
export interface BenchmarkResult {
  name: string;
  title: string;
  /** A paragraph on how the figures were measured. */
  method: string;
  /** The release that the measured code was on its way to. */
  version: string;
  machine: string;
  /** When the figures were measured, in RFC 3339 format. */
  at: string;
  runs: number;
  /** One or two sentences that are computed from the figures. bench/reports/monolith-or-services.md shows them beside the claim. */
  finding?: string;
  rows: BenchmarkRow[];
  headlines?: Headline[];
  /** Results that are told in words, as a table with a header row. */
  table?: string[][];
  pictures?: Picture[];
  /** Figures that no row shows, from which a page calculates others. */
  inputs?: Record<string, Spread>;
  /** A paragraph on what limits the measured figures. */
  limits: string;
}

export type Goal = { ratio: number } | { atLeast: number } | { atMost: number };

export interface Measured {
  what: string;
  unit: string;
  better: Better;
  /** Our values, one for each run, in the order of the turns. */
  ours: number[];
  peer?: { name: string; values: number[] };
  /** A sentence on why a ratio would mislead: the peer was not measured, or its figure restates one of its settings. */
  noRatio?: string;
  /** Whether one side ran after the other, so that their runs make no pairs. */
  unpaired?: boolean;
  goal?: Goal;
}

export function row({ what, unit, better, ours, peer, noRatio, unpaired, goal }: Measured): BenchmarkRow {
  return {
    what,
    unit,
    ours: summarize(ours),
    peer: peer ? { name: peer.name, ...summarize(peer.values) } : null,
    ratio: peer && !noRatio ? ratio(ours, peer.values, better, unpaired) : null,
    ...(peer && noRatio && { noRatio }),
    goal: goal ?? null,
  };
}

export type Verdict = 'holds' | 'missed' | 'undecided';

/**
 * Judges a row against its goal. A goal holds if both ends of the row's interval reach it, and is missed if neither
 * does.
 */
export function verdict({ goal, ours, ratio: times }: BenchmarkRow): Verdict | undefined {
  if (!goal) return undefined;
  const judged = 'ratio' in goal ? times : ours;
  if (!judged) return 'undecided';
  const reaching = [judged.min, judged.max].filter((value) => reaches(goal, value)).length;
  return (['missed', 'undecided', 'holds'] as const)[reaching];
}

function reaches(goal: Goal, saved: number | null): boolean {
  const value = saved ?? Infinity; // JSON saves Infinity as null.
  if ('atMost' in goal) return value <= goal.atMost;
  return value >= ('ratio' in goal ? goal.ratio : goal.atLeast);
}

const folder = path.join(import.meta.dirname, 'results');

export function write(result: BenchmarkResult): void {
  const file = path.join(folder, `${result.name}.json`);
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, compactJson(result));
}

/** Returns all saved results, by name. */
export function readAll(): BenchmarkResult[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.json'))
    .sort()
    .map((name) => JSON.parse(readFileSync(path.join(folder, name), 'utf8')) as BenchmarkResult);
}

export function machine(): string {
  const [first] = cpus();
  return `${cpus().length} × ${first?.model.trim() ?? 'unknown'}, ${Math.round(totalmem() / 2 ** 30)} GB, ${process.platform} ${process.arch}, Node ${process.versions.node}`;
}
