import path from 'node:path';
import { installRelease, isInHistory } from '../../compat/checkout.ts';
import type { Release } from '../../compat/releases.ts';
import type { Side } from './turns.ts';

/**
 * Builds a side (one contestant of a benchmark) from a program.
 * @param file the program's path, relative to bench/
 */
export const side = (file: string): Side => ({ program: path.join(import.meta.dirname, '..', file) });

/** Programs with the same HTTP API as the platform, by the names of their rows. */
export const PEERS = { DBOS: side('dbos/main.ts'), Restate: side('restate/main.ts') };

/** A peer that only the long form of the benchmark has, since it is slower than Restate with tables. */
export const RESTATE_OBJECTS = { 'Restate, objects': side('restate/objects/main.ts') };

/** Returns the same program of each release, by its version. A release that this copy's history lacks is left out. */
export async function releasedSides(
  releases: readonly Release[],
  file: string,
  say: (line: string) => void,
): Promise<Record<string, Side>> {
  const sides: Record<string, Side> = {};
  for (const release of releases)
    if (isInHistory(release))
      sides[release.version] = { program: path.join(await installRelease(release), 'bench', file) };
    else say(`  ${release.version} is left out: this copy does not have commit ${release.commit}.`);
  return sides;
}
