import { setTimeout as sleep } from 'node:timers/promises';
import { kubectlJson, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { docker } from '@tradewind/run/compose/servers/docker.ts';

/** The pause between two polls of the cluster. Each starts a kubectl, which takes CPU from the pods that are starting. */
export const POLL_MS = 2_000;

/** The fields of a pod that are used here. */
export interface Pod {
  metadata: { name: string; uid: string; deletionTimestamp?: string; labels: Record<string, string> };
  spec: { nodeName?: string; containers: { image: string }[] };
  status: {
    podIP?: string;
    conditions?: { type: string; status: string }[];
    containerStatuses?: { containerID?: string; restartCount: number; name: string }[];
  };
}

/** Pods of a service or server, by its name. */
export async function podsOf(cluster: Cluster, name: string): Promise<Pod[]> {
  const { items } = await kubectlJson<{ items: Pod[] }>(cluster, [
    'get',
    'pods',
    '--selector',
    `app.kubernetes.io/name=${name}`,
  ]);
  return items.filter(({ metadata: { deletionTimestamp } }) => deletionTimestamp === undefined);
}

/** Pods of services that run on a node. */
export async function servicePodsOn(cluster: Cluster, node: string): Promise<Pod[]> {
  const { items } = await kubectlJson<{ items: Pod[] }>(cluster, [
    'get',
    'pods',
    '--selector',
    'app.kubernetes.io/component=service',
    '--field-selector',
    `spec.nodeName=${node},status.phase=Running`,
  ]);
  return items;
}

/**
 * Returns a ready pod of a service or server.
 * @throws Error when there is none
 */
export async function readyPodOf(cluster: Cluster, name: string): Promise<Pod> {
  const pod = (await podsOf(cluster, name)).find(isReady);
  if (!pod) throw new Error(`no pod of ${name} is ready`);
  return pod;
}

export function isReady({ status: { conditions = [] } }: Pod): boolean {
  return conditions.some(({ type, status }) => type === 'Ready' && status === 'True');
}

/** Resolves when `count` pods are ready. @throws Error at the timeout */
export async function untilReady(
  cluster: Cluster,
  name: string,
  { count, withinMs }: { count: number; withinMs: number },
): Promise<void> {
  for (const end = Date.now() + withinMs; ; await sleep(POLL_MS)) {
    const ready = (await podsOf(cluster, name).catch(() => [])).filter(isReady).length;
    if (ready >= count) return;
    if (Date.now() > end) throw new Error(`${ready} of ${count} pods of ${name} are ready after ${withinMs / 1_000} s`);
  }
}

/** Resolves when the kubelet has restarted the pod's container. @throws Error at the timeout */
export async function untilRestarted(
  cluster: Cluster,
  name: string,
  { pod, withinMs }: { pod: Pod; withinMs: number },
): Promise<void> {
  const restarts = restartsOf(pod);
  for (const end = Date.now() + withinMs; Date.now() < end; await sleep(POLL_MS)) {
    const now = (await podsOf(cluster, name).catch(() => [])).find(({ metadata: { uid } }) => uid === pod.metadata.uid);
    if (restartsOf(now) > restarts) return;
  }
  throw new Error(`${pod.metadata.name} is not started again after ${withinMs / 1_000} s`);
}

function restartsOf(pod: Pod | undefined): number {
  return pod?.status.containerStatuses?.[0]?.restartCount ?? 0;
}

/** A pod's first process, with its process id on the node. From there it gets all signals, also SIGKILL and SIGSTOP. */
export class PodProcess {
  readonly #node: string;
  readonly #pid: string;

  private constructor(node: string, pid: string) {
    this.#node = node;
    this.#pid = pid;
  }

  static async of({ spec: { nodeName = '' }, status, metadata: { name } }: Pod): Promise<PodProcess> {
    const id = status.containerStatuses?.[0]?.containerID?.replace('containerd://', '');
    const tasks = await docker('exec', nodeName, 'ctr', '--namespace', 'k8s.io', 'task', 'ls');
    const pid = tasks
      .split('\n')
      .map((line) => line.trim().split(/\s+/))
      .find(([task]) => task === id)?.[1];
    if (id === undefined || pid === undefined) throw new Error(`no process of ${name} is found on ${nodeName}`);
    return new PodProcess(nodeName, pid);
  }

  /**
   * Sends a signal to the process.
   * @returns when it was sent, in epoch ms
   */
  async signal(signal: 'KILL' | 'STOP' | 'CONT'): Promise<number> {
    return Number(await docker('exec', this.#node, 'sh', '-c', `kill -${signal} ${this.#pid} && date +%s%3N`));
  }

  /** Returns the kernel's state of the process: `T` when it is stopped. */
  async state(): Promise<string> {
    const stat = await docker('exec', this.#node, 'cat', `/proc/${this.#pid}/stat`);
    return stat.slice(stat.lastIndexOf(')') + 2, stat.lastIndexOf(')') + 3);
  }
}

/** Maps each running pod's UID and number of restarts to its workload's name. Pods that are terminating or belong to Jobs are left out. */
export async function podsByUid(cluster: Cluster): Promise<Map<string, string>> {
  const { items } = await kubectlJson<{ items: Pod[] }>(cluster, [
    'get',
    'pods',
    '--field-selector',
    'status.phase=Running',
  ]);
  const staying = items.filter(({ metadata }) => !metadata.deletionTimestamp && !metadata.labels['job-name']);
  return new Map(
    staying.map((pod) => [
      `${pod.metadata.uid} ${restartsOf(pod)}`,
      pod.metadata.labels['app.kubernetes.io/name'] ?? pod.metadata.name,
    ]),
  );
}

/** Lists the workloads of the pods that are gone, or whose container has restarted. */
export async function replacedSince(cluster: Cluster, before: Map<string, string>): Promise<string[]> {
  const now = await podsByUid(cluster);
  return [...before].flatMap(([uid, name]) => (now.has(uid) ? [] : [name]));
}
