import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { kubectl, kubectlJson, type Cluster } from '../kubectl.ts';

interface ContainerStatus {
  name: string;
  restartCount: number;
  state: { waiting?: { message?: string }; running?: object };
}

export interface Pod {
  metadata: { name: string; labels?: Record<string, string>; deletionTimestamp?: string };
  status: {
    phase: string;
    conditions?: { type: string; status: string; reason?: string; message?: string }[];
    initContainerStatuses?: ContainerStatus[];
    containerStatuses?: ContainerStatus[];
  };
}

/** Reads the pods of a PostgreSQL cluster, among them those that restore it. */
export async function readPods(cluster: Cluster, name: string): Promise<Pod[]> {
  return (await kubectlJson<{ items: Pod[] }>(cluster, ['get', 'pods', `--selector=cnpg.io/cluster=${name}`])).items;
}

export function containersOf({ status: { initContainerStatuses = [], containerStatuses = [] } }: Pod) {
  return [...initContainerStatuses, ...containerStatuses];
}

export function isReady({ metadata, status: { conditions = [] } }: Pod): boolean {
  return !metadata.deletionTimestamp && conditions.some(({ type, status }) => type === 'Ready' && status === 'True');
}

export function hasFailed(pod: Pod): boolean {
  return pod.status.phase === 'Failed' || containersOf(pod).some((each) => each.restartCount > 2);
}

/** Reads the end of the logs of a pod's containers. One that has just been restarted has the cause in the log of its previous run. */
export async function readLog(cluster: Cluster, pod: Pod): Promise<string> {
  const restarted = containersOf(pod).filter(({ restartCount }) => restartCount > 0);
  const choices = [['--all-containers'], ...restarted.map(({ name }) => ['--previous', `--container=${name}`])];
  return (await Promise.all(choices.map((choice) => readTail(cluster, pod, choice)))).join('\n');
}

function readTail(cluster: Cluster, pod: Pod, choice: string[]): Promise<string> {
  const logs = ['logs', pod.metadata.name, ...choice, '--ignore-errors', '--tail=200'];
  return kubectl(cluster, logs).catch((error: unknown) => {
    // Other errors pass, as when the operator has deleted the pod meanwhile.
    if (/forbidden/i.test(errorMessage(error))) throw error;
    return '';
  });
}
