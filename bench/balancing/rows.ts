import { row, type BenchmarkRow, type Measured } from '../result.ts';
import { OURS } from './sides.ts';

/** The measured values of each side, one for each run. */
export type Found = Map<string, number[]>;

export function add(found: Found, side: string, ...values: number[]): void {
  found.set(side, [...(found.get(side) ?? []), ...values]);
}

/** Builds a result row for each peer, or one for ours alone. A goal that names no peer goes into the first. */
export function compare({ goal, ...figure }: Omit<Measured, 'ours' | 'peer'>, found: Found): BenchmarkRow[] {
  const { [OURS]: ours = [], ...peers } = Object.fromEntries(found);
  const names = Object.keys(peers);
  if (names.length === 0) return [row({ ...figure, ours, ...(goal && !('ratio' in goal) && { goal }) })];
  return names.map((name, at) =>
    row({
      ...figure,
      ours,
      peer: { name, values: peers[name] ?? [] },
      ...(goal && (at === 0 || 'ratio' in goal) && { goal }),
    }),
  );
}
