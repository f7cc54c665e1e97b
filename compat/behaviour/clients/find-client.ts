import { existsSync } from 'node:fs';
import path from 'node:path';
import { releases, type Release } from '../../releases.ts';
import type { Client } from './client.ts';

/** Returns the client in the file named for a release. A release without one gets the newest client before it. */
export async function findClient(release: Release): Promise<Client> {
  return ((await import(findFileOf(release, import.meta.dirname))) as { client: Client }).client;
}

/** Returns the file of a folder that is named for a release, or else for the newest release before it. */
export function findFileOf(release: Release, folder: string): string {
  const file = releases
    .slice(0, releases.indexOf(release) + 1)
    .map(({ version }) => path.join(folder, `${version}.ts`))
    .findLast((each) => existsSync(each));
  if (file === undefined) throw new Error(`${folder} has no file for ${release.version} or an earlier release.`);
  return file;
}
