import type { Phase } from './measure-program.ts';

const FULL = { runs: 5, products: 1_000, customers: 500 };
const SHORT = { runs: 1, products: 100, customers: 30 };

/**
 * Returns the number of turns, the shop's size and the phases for a benchmark of the order saga. The short form only
 * shows that the benchmark works.
 */
export function sizes(short: boolean, phases: Phase[]): typeof FULL & { phases: Phase[] } {
  if (!short) return { ...FULL, phases };
  // On a cold program, one wave of orders can take longer than such a short phase.
  return { ...SHORT, phases: phases.map((phase) => ({ ...phase, warmUpMs: 1_000, measureMs: 3_000, isWhole: true })) };
}
