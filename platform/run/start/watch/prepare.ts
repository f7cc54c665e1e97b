import module from 'node:module';
import type { Bundle } from '@tradewind/console/bundle.ts';

const ROOT = new URL('../../../../', import.meta.url).href;
const OF_TOOLKIT = /^(dist\/)?(packages|platform)\/.*\.[jt]s$/;

/** Returns a list that grows by the URL of each module of Tradewind that this process loads from now on. */
export function recordToolkit(): string[] {
  const loaded: string[] = [];
  module.registerHooks({
    load(url, context, nextLoad) {
      if (url.startsWith(ROOT) && OF_TOOLKIT.test(url.slice(ROOT.length))) loaded.push(url);
      return nextLoad(url, context);
    },
  });
  return loaded;
}

/**
 * Does the part of a start that no save changes. It runs nothing of the user's.
 * @param toolkit the modules that the version before has needed
 * @returns the console of a system that has no pages of its own
 */
export async function prepare(toolkit: string[]): Promise<Bundle> {
  for (const url of toolkit) await import(url);
  // Node.js loads its compiler for the first file that has types.
  module.stripTypeScriptTypes('');
  return (await import('@tradewind/console/bundle.ts')).bundle();
}
