import type { Cluster } from '../kubectl.ts';
import { HEALTHY, readClusters, type PostgresCluster } from './resources.ts';
import { showUntilDone, type Work } from './work.ts';

/** The operator learns from the instances that a change needs a restart, so a cluster still looks healthy for a while after it. */
const BEGINS_WITHIN_MS = 15_000;

/**
 * Waits for the restarts and the switchover that a change of values causes.
 * @param before the clusters before the change. One that was not healthy then is not waited for.
 * @throws Error if the work's signal aborts
 */
export async function untilSettled(cluster: Cluster, before: PostgresCluster[], work: Work): Promise<void> {
  const healthy = new Map(before.filter(({ phase }) => phase === HEALTHY).map((each) => [each.name, each.revision]));
  if (healthy.size === 0) return;
  let quietSince = performance.now();
  await showUntilDone(work, async () => {
    const changed = (await readClusters(cluster)).filter(
      ({ name, revision }) => (healthy.get(name) ?? revision) !== revision,
    );
    const busy = changed.find(({ phase, ready, spec }) => phase !== HEALTHY || ready < spec.instances);
    if (busy) quietSince = performance.now();
    if (changed.length === 0 || performance.now() - quietSince >= BEGINS_WITHIN_MS) return undefined;
    return busy ? `${busy.name}: ${busy.phase}` : 'PostgreSQL: making sure that no restart follows';
  });
}
