import path from 'node:path';
import { installRelease } from '../../checkout.ts';
import type { Release } from '../../releases.ts';

/** Installed code that can be run: a release, or this working copy. */
export interface Version {
  name: string;
  root: string;
}

export const today: Version = { name: "today's", root: path.join(import.meta.dirname, '../../..') };

export async function versionOf(release: Release): Promise<Version> {
  return { name: release.version, root: await installRelease(release) };
}

/** Returns the Node.js that the version's own lock file names. */
export function nodeOf({ root }: Version): string {
  return path.join(root, 'node_modules/.bin/node');
}

/** Returns the version's own command `tradewind`. */
export function commandOf({ root }: Version): string {
  return path.join(root, 'platform/cli/tradewind');
}
