import type { Mutant } from './mutant.ts';

/** The result of searching for one planted bug. Without `found` and `error`, no seed found it. */
export interface MutantResult {
  name: string;
  description: string;
  /** How the bug was found: `seeds` is the number of seeds that it took, and `seed` the last of them. */
  found?: { seeds: number; seed: number; invariants: string[] };
  /** The mutant cannot be judged: it does not load, throws outside of any handler, or never ends. */
  error?: string;
}

/** `results.json`, which docs/evidence/planted-bugs.md shows: how many seeds it took to find each bug, and what found it. */
export type KeptResults = Record<string, { seeds: number; invariants: string[] }>;

/**
 * Formats `results.json` in the order of `mutants`. Bugs that were not played keep their entry from `before`; those
 * that no seed found are left out.
 */
export function toJson(mutants: readonly Mutant[], results: readonly MutantResult[], before: KeptResults): string {
  const played = new Map(results.map((result) => [result.name, result.found]));
  const kept = mutants.flatMap(({ name }) => {
    const { seeds, invariants } = (played.has(name) ? played.get(name) : before[name]) ?? {};
    return seeds === undefined || !invariants ? [] : [[name, { seeds, invariants }] as const];
  });
  return `${JSON.stringify(Object.fromEntries(kept) satisfies KeptResults, null, 2)}\n`;
}

/** Lists the first few names of the invariants that found a bug. */
export function describeInvariants(names: string[]): string {
  return names.length > 4 ? `${names.slice(0, 3).join(', ')} and ${names.length - 3} more` : names.join(', ');
}
