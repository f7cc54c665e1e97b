import { kubectlJson, type Cluster } from './kubectl.ts';
import { isReady, type Pod } from './postgres/pods.ts';
import { readClusters } from './postgres/resources.ts';
import type { PlacedPod, Placement } from './single-nodes.ts';

/** The plugin's manifest and its chart label the pod differently. */
const PLUGIN_LABELS = ['app=barman-cloud', 'app.kubernetes.io/name=plugin-barman-cloud'];

/** Reads where an installation's pods run, and what its failovers need. @throws Error in one line */
export async function readPlacement(cluster: Cluster): Promise<Placement> {
  const elsewhere = (selector: string) =>
    readReadyPods(cluster, ['--all-namespaces', `--selector=${selector}`]).catch(() => []);
  const [pods, clusters, operators, ...plugins] = await Promise.all([
    readReadyPods(cluster, []),
    readClusters(cluster).catch(() => []),
    elsewhere('app.kubernetes.io/name=cloudnative-pg'),
    ...PLUGIN_LABELS.map(elsewhere),
  ]);
  return {
    pods,
    postgres: clusters.map(({ name, spec, archive }) => ({ name, instances: spec.instances, hasBucket: !!archive })),
    operators,
    plugins: plugins.flat(),
  };
}

async function readReadyPods(cluster: Cluster, query: string[]): Promise<PlacedPod[]> {
  type Scheduled = Pod & { spec: { nodeName: string } };
  const { items } = await kubectlJson<{ items: Scheduled[] }>(cluster, ['get', 'pods', ...query]);
  return items.filter(isReady).map(({ metadata, spec }) => ({ node: spec.nodeName, labels: metadata.labels ?? {} }));
}
