import { readFileSync } from 'node:fs';

/** A commit whose interfaces and stored data every later version keeps working. */
export interface Release {
  version: string;
  commit: string;
}

/** The listed releases, oldest first. */
export const releases = JSON.parse(
  readFileSync(new URL('releases.json', import.meta.url), 'utf8'),
) as readonly Release[];

/**
 * Looks up a release.
 * @throws Error if releases.json does not list the version
 */
export function findRelease(version: string): Release {
  const release = releases.find((each) => each.version === version);
  if (!release) throw new Error(`compat/releases.json lists no release ${version}.`);
  return release;
}
