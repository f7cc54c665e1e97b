import { registerHooks } from 'node:module';
import type { Preload } from '@tradewind/simulator/threads/messages.ts';
import type { Patch } from './mutant.ts';
import { applyPatch } from './apply-patch.ts';

const root = new URL('../../../', import.meta.url);

/** Returns the preload with which a simulation thread loads patched sources. */
export function planting(patches: readonly Patch[]): Preload {
  return { url: import.meta.url, data: patches };
}

export { patchSources as preload };

/**
 * Makes this thread load patched sources from now on. Modules that it has loaded before stay unpatched.
 * @returns a check that throws when a patched file was never loaded
 */
export function patchSources(patches: readonly Patch[]): () => void {
  const byUrl = Map.groupBy(patches, ({ file }) => import.meta.resolve(new URL(file, root).href));
  const loaded = new Set<string>();
  registerHooks({
    load(url, context, next) {
      const found = next(url, context);
      const wanted = byUrl.get(url);
      if (!wanted) return found;
      loaded.add(url);
      return { ...found, source: wanted.reduce(applyPatch, String(found.source)) };
    },
  });
  return () => {
    for (const url of byUrl.keys())
      if (!loaded.has(url)) throw new Error(`${url} was never loaded, so its patch has no effect`);
  };
}
