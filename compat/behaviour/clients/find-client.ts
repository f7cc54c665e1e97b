import { existsSync } from 'node:fs';
import path from 'node:path';
import { releases, type Release } from '../../releases.ts';
import type { Client } from './client.ts';

/** Returns the client in the file named for a release. A release without one gets the newest client before it. */
export async function findClient(release: Release): Promise<Client> {
  const file = releases
    .slice(0, releases.indexOf(release) + 1)
    .map(({ version }) => path.join(import.meta.dirname, `${version}.ts`))
    .findLast((each) => existsSync(each));
  if (file === undefined) throw new Error(`There is no client for ${release.version} or an earlier release.`);
  return ((await import(file)) as { client: Client }).client;
}
