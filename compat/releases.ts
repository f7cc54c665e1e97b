import { readFileSync } from 'node:fs';

/** A commit whose interfaces and stored data every later version keeps working. */
export interface Release {
  version: string;
  commit: string;
  /** The release's `FORMAT`. Releases before 0.9.0 have none. */
  format?: number;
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

/** Whether a name is that of a release before this version. Today's code is before no release. */
export function isBefore(name: string, version: string): boolean {
  return releases.slice(0, releases.indexOf(findRelease(version))).some((each) => each.version === name);
}
