import type { RebuildState as StateWith } from '@tradewind/views/rebuild/state.ts';
import type { Counts } from './projection.ts';

/** Totals of one generation. */
export interface GenerationTotals {
  counts: Counts;
  /** The number of entries in all audit trails. */
  entries: number;
  /** A digest of all stored orders and audit trails, regardless of their sequence, as 16 hexadecimal digits. */
  digest: string;
}

/** The result of comparing two generations at the same log positions. */
export interface Comparison {
  equal: boolean;
  live: GenerationTotals;
  candidate: GenerationTotals;
  /** The number of orders whose view or audit trail differs, or that only one generation has. */
  differing: number;
  /** The ids of the first differing orders, at most `MAX_EXAMPLES`. */
  examples: string[];
}

export type RebuildState = StateWith<Comparison>;

export const MAX_EXAMPLES = 5;

/** Builds the comparison's verdict. It also compares the counts, which are stored separately from the orders. */
export function createComparison({ live, candidate, differing, examples }: Omit<Comparison, 'equal'>): Comparison {
  const same = JSON.stringify(live) === JSON.stringify(candidate);
  return { equal: differing === 0 && same, live, candidate, differing, examples };
}
