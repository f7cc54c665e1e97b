import { row, type BenchmarkRow, type Measured } from '../result.ts';
import { OURS } from './sides.ts';

/** The measured values by the name of each side (ours or a peer), one value for each run. */
export type Found = Map<string, number[]>;

export function add(found: Found, side: string, ...values: number[]): void {
  found.set(side, [...(found.get(side) ?? []), ...values]);
}

/**
 * Builds a result row for each peer, or one row for ours alone. A goal for a ratio goes into each peer's row, any other
 * goal only into the first row.
 */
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
