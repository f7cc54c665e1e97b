import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { hookPhasesOf, inPhase, PHASES } from '../../../charts/test/argo.ts';
import type { Manifest } from '../../../charts/test/manifest.ts';

const HEALTHY: Record<string, string[]> = {
  PersistentVolumeClaim: ['wait', '--for=jsonpath={.status.phase}=Bound'],
  Job: ['wait', '--for=condition=Complete'],
  Kafka: ['wait', '--for=condition=Ready'],
  StatefulSet: ['rollout', 'status'],
  Deployment: ['rollout', 'status'],
};

/** Runs a verb of kubectl, such as `apply`, on these resources. */
export async function onResources(cluster: Cluster, verb: string[], items: Manifest[]): Promise<string> {
  if (items.length === 0) return '';
  return kubectl(cluster, [...verb, '--filename', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
}

/** Applies resources in Argo CD's order: a phase begins when all of the one before are healthy, and hooks go at the end. */
export async function sync(cluster: Cluster, manifests: Manifest[]): Promise<void> {
  for (const phase of PHASES) {
    const resources = inPhase(manifests, phase);
    const definitions = resources.filter(({ kind }) => kind === 'CustomResourceDefinition');
    await onResources(cluster, ['apply'], definitions);
    await onResources(cluster, ['wait', '--for=condition=Established'], definitions);
    await onResources(cluster, ['apply'], resources);
    for (const { kind, metadata } of resources) {
      const wait = HEALTHY[kind];
      if (wait) await kubectl(cluster, [...wait, `${kind}/${metadata.name}`, '--timeout=10m']);
    }
  }
  await onResources(
    cluster,
    ['delete'],
    manifests.filter((each) => hookPhasesOf(each).length > 0),
  );
}
