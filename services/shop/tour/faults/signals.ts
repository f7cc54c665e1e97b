import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { docker } from '@tradewind/run/compose/servers/docker.ts';
import type { Replica } from '../replicas.ts';

// Signals are sent from the node, which on kind is a Docker container, since the first process of a pod ignores a SIGSTOP from inside.

/** Stops all processes of a replica with SIGSTOP. Disposing resumes them. */
export async function hang(cluster: Cluster, replica: Replica): Promise<AsyncDisposable> {
  const processes = await findProcesses(cluster, replica);
  await onNode(replica, `kill -STOP ${processes}`);
  return { [Symbol.asyncDispose]: () => resume(replica, processes) };
}

/** Makes a replica slow, as a CPU limit does: it stands still for `stallMs`, runs for a moment, and so on. Disposing ends that. */
export async function throttle(cluster: Cluster, replica: Replica, stallMs: number): Promise<AsyncDisposable> {
  const processes = await findProcesses(cluster, replica);
  const round = `kill -STOP ${processes}; sleep ${stallMs / 1_000}; kill -CONT ${processes}; sleep 0.03`;
  // The loop also ends by itself, in case the tour is killed.
  const loop = await onNode(replica, `timeout 180 sh -c 'while :; do ${round}; done' >/dev/null 2>&1 & echo $!`);
  return {
    async [Symbol.asyncDispose]() {
      await onNode(replica, `kill ${loop.trim()}; sleep 0.2`).catch(() => undefined);
      await resume(replica, processes);
    },
  };
}

/** Returns the ids that the node has for the processes of a replica, separated by spaces. */
async function findProcesses(cluster: Cluster, replica: Replica): Promise<string> {
  const path = 'jsonpath={.status.containerStatuses[0].containerID}';
  const container = (await kubectl(cluster, ['get', 'pod', replica.pod, '-o', path])).replace('containerd://', '');
  const table = await docker('exec', replica.node, 'ctr', '--namespace', 'k8s.io', 'task', 'ps', container);
  return (table.match(/^\d+/gm) ?? []).join(' ');
}

/** The kubelet may have restarted the container meanwhile, or the operator deleted the pod. */
async function resume(replica: Replica, processes: string): Promise<void> {
  await onNode(replica, `kill -CONT ${processes}`).catch(() => undefined);
}

function onNode({ node }: Replica, script: string): Promise<string> {
  return docker('exec', node, 'sh', '-c', script);
}
