import { existsSync } from 'node:fs';
import path from 'node:path';
import { releases, type Release } from '../../releases.ts';

/** Returns the file of a folder that is named for a release, or else for the newest release before it. */
export function findFileOf(release: Release, folder: string): string {
  const file = releases
    .slice(0, releases.indexOf(release) + 1)
    .map(({ version }) => path.join(folder, `${version}.ts`))
    .findLast((each) => existsSync(each));
  if (file === undefined) throw new Error(`${folder} has no file for ${release.version} or an earlier release.`);
  return file;
}
