import type { RebuildState as StateWith } from '@tradewind/views/rebuild/state.ts';
import type { Counts } from './projection.ts';

/** Totals of one generation. */
export interface GenerationTotals {
  counts: Counts;
  /** Entries of all audit trails. */
  entries: number;
  /** Of all stored orders and audit trails, regardless of their sequence: 16 hexadecimal digits. */
  digest: string;
}

/** Two generations at the same positions. */
export interface Comparison {
  equal: boolean;
  live: GenerationTotals;
  candidate: GenerationTotals;
  /** Orders whose view or audit trail differs, or that only one generation has. */
  differing: number;
  /** The first of them by id, at most `MAX_EXAMPLES`. */
  examples: string[];
}

export type RebuildState = StateWith<Comparison>;

export const MAX_EXAMPLES = 5;

/** Compares the counts too, which are stored separately from the orders. */
export function createComparison({ live, candidate, differing, examples }: Omit<Comparison, 'equal'>): Comparison {
  const same = JSON.stringify(live) === JSON.stringify(candidate);
  return { equal: differing === 0 && same, live, candidate, differing, examples };
}
