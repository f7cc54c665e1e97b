import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';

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

/** Runs a search with a planted bug, in a process of its own. @returns what the search has found */
export async function searchWithBug(name: string, seed: number): Promise<string> {
  const script = path.join(import.meta.dirname, 'play-planted.ts');
  return (await promisify(execFile)(process.execPath, [script, name, String(seed)])).stdout;
}
