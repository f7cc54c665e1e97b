import { kubectl, type Cluster } from '../kubectl.ts';
import { scratchNameOf } from './plan.ts';
import { listLeftDatabases } from './replace.ts';
import { CLUSTERS, type PostgresCluster } from './resources.ts';
import { primaryOf } from './server.ts';

const ANSWERS_WITHIN_MS = 10_000;

/** What restores and moves have left of a cluster. It has data that neither retention nor an erasure reaches. */
export interface Leftovers {
  /** The scratch cluster, which a restore that is underway has too. */
  scratch?: { name: string; since: string };
  /** The replaced databases, and the unfinished copies. */
  databases?: string[];
}

/** Whatever cannot be read is left out, as for a user without the right. */
export async function findLeftovers(cluster: Cluster, source: PostgresCluster): Promise<Leftovers> {
  const name = scratchNameOf(source.name);
  const query = ['get', CLUSTERS, name, '--ignore-not-found', '--output=jsonpath={.metadata.creationTimestamp}'];
  const readDatabases = async () =>
    listLeftDatabases(primaryOf(cluster, [source], source.name), AbortSignal.timeout(ANSWERS_WITHIN_MS));
  const [since, databases] = await Promise.all([
    kubectl(cluster, query).catch(() => ''),
    readDatabases().catch(() => []),
  ]);
  return { ...(since && { scratch: { name, since } }), ...(databases.length > 0 && { databases }) };
}
