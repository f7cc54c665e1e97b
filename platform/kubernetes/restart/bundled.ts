import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

/** One way to run a program: the file for Node.js, and the source files that were compiled into it. */
export interface Runnable {
  entry: string;
  sources: string[];
}

/**
 * Finds the bundled form of a program, which starts faster than its source.
 * @param bundles the folder to which platform/bundle has written its bundles, if the image has one
 */
export function findBundled(program: string, bundles: string | undefined): Runnable | undefined {
  if (!bundles) return undefined;
  for (const name of readdirSync(bundles)) {
    const contents = readFileSync(path.join(bundles, name, 'contents.json'), 'utf8');
    const { launchers, sources } = JSON.parse(contents) as { launchers: Record<string, string>; sources: string[] };
    const entry = launchers[path.resolve(program)];
    if (entry !== undefined) return { entry, sources };
  }
  return undefined;
}
