import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';

/** Deletes a system's namespace with all its data, without waiting for the end. */
export async function removeNamespace(cluster: Cluster): Promise<void> {
  // A topic's finalizer needs its operator, which goes with the namespace.
  await kubectl(cluster, ['delete', 'kafkatopics', '--all', '--timeout', '30s']).catch(() => undefined);
  await kubectl(cluster, ['delete', 'namespace', cluster.namespace, '--ignore-not-found', '--wait=false']);
}
