import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { docker } from '@tradewind/run/compose/servers/docker.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { isReady, podsOf, POLL_MS, readyPodOf } from '../harness/pods.ts';

/**
 * Stops all processes of one of a service's pods, and waits until the operator has replaced that pod.
 * @returns a line that says how long that took
 */
export async function hangPod(cluster: Cluster, service: string): Promise<string> {
  const before = (await podsOf(cluster, service)).map(({ metadata }) => metadata.name);
  const { metadata: hung, spec, status } = await readyPodOf(cluster, service);
  const container = status.containerStatuses?.[0]?.containerID?.replace('containerd://', '') ?? '';
  // In a development pod, the service is a child of the first process.
  const stopAll = ['ctr', '--namespace=k8s.io', 'task', 'kill', '--all', '--signal=SIGSTOP', container];
  await docker('exec', spec.nodeName ?? '', ...stopAll);
  const stoppedAt = Date.now();
  const isReplaced = async () => {
    const pods = await podsOf(cluster, service);
    const isOut = pods.some(
      ({ metadata }) => metadata.uid === hung.uid && 'tradewind.dev/taken-out' in metadata.labels,
    );
    return isOut && pods.some((each) => isReady(each) && !before.includes(each.metadata.name));
  };
  await waitUntil(`${hung.name} is replaced`, isReplaced, { withinMs: 180_000, everyMs: POLL_MS });
  return `a new pod was ready ${Math.round((Date.now() - stoppedAt) / 1_000)} s after a pod of ${service} hung`;
}
