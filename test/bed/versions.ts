import path from 'node:path';
import { installRelease } from '../../compat/checkout.ts';
import type { Release } from '../../compat/releases.ts';

export const ROOT = path.resolve(import.meta.dirname, '../..');

/** A checkout with its packages installed: a release, or this working copy. */
export interface Version {
  name: string;
  root: string;
}

export const today: Version = { name: "today's", root: ROOT };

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
