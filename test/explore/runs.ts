/**
 * Returns the parameters of a machine search for fast-check. `make test` plays a few runs of a fixed seed, and
 * `make explore` plays many of another seed each time.
 */
export function searchRuns({ quick, long }: { quick: number; long: number }): { numRuns: number; seed: number } {
  const { EXPLORE, RUNS, SEED } = process.env;
  if (!EXPLORE) return { numRuns: quick, seed: 1 };
  return { numRuns: Number(RUNS || long), seed: Number(SEED || Date.now() % 1e9) };
}

/** The timeout of a search's test, in milliseconds. */
export const SEARCH_TIMEOUT_MS = process.env['EXPLORE'] ? 86_400_000 : 120_000;
