import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { docker } from '@tradewind/run/compose/servers/docker.ts';
import type { Replica } from './replicas.ts';

/**
 * Stops all processes of a replica with SIGSTOP. The signal is sent from the node (on kind, a Docker container), since
 * the first process of a pod ignores a SIGSTOP from inside the pod.
 * @returns a function that resumes the processes, if they still exist.
 */
export async function hang(cluster: Cluster, { pod, node }: Replica): Promise<() => Promise<void>> {
  const url = await kubectl(cluster, ['get', 'pod', pod, '-o', 'jsonpath={.status.containerStatuses[0].containerID}']);
  const container = url.replace('containerd://', '');
  async function signal(name: 'STOP' | 'CONT'): Promise<void> {
    const table = await docker('exec', node, 'ctr', '--namespace', 'k8s.io', 'task', 'ps', container);
    await docker('exec', node, 'sh', '-c', `kill -${name} ${(table.match(/^\d+/gm) ?? []).join(' ')}`);
  }
  await signal('STOP');
  // The kubelet may have restarted the container meanwhile, or the operator deleted the pod.
  return () => signal('CONT').catch(() => undefined);
}
