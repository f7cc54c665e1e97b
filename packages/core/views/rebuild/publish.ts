import type { RunningView } from '../running-view.ts';
import { UNUSED_AFTER_MS, type Generations } from './generations.ts';

/**
 * Whether a version is the one that SQL readers see: the highest that is built and still runs. So the SQL view changes
 * once during an upgrade, and goes back after a rollback.
 */
function isShown(version: number, all: Map<number, Generations>, now: number): boolean {
  const isAhead = ([other, { live, usedAt }]: [number, Generations]) =>
    other > version && live !== undefined && now - usedAt < UNUSED_AFTER_MS;
  return all.get(version)?.live !== undefined && ![...all].some(isAhead);
}

/** Brings a view's SQL view up to date, or drops one that is no longer declared. A view that never had one costs nothing. */
export async function reconcileSqlView(running: RunningView, all: Map<number, Generations>): Promise<void> {
  const { view, store, catalogues, runtime } = running;
  if (!isShown(view.version, all, runtime.clock.now())) return;
  const of = { view: view.storedAs, version: view.version };
  if (view.columns) {
    if (!all.get(view.version)?.published) await catalogues.change((is) => ({ ...is, published: true }));
    return store.publish(of, view.columns, running.firstTenant);
  }
  for (const [version] of [...all].filter(([, { published }]) => published)) {
    await store.publish(of, undefined);
    await catalogues.change((is) => ({ ...is, published: undefined }), version);
  }
}
