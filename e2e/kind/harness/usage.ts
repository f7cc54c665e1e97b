import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { workersOf } from './nodes.ts';

interface KubeletSummary {
  pods: {
    podRef: { name: string; namespace: string };
    cpu?: { usageCoreNanoSeconds?: number; time: string };
    memory?: { workingSetBytes?: number };
  }[];
}

/** CPU in ms since the pod's start, and memory in bytes. The kubelet measures both about every ten seconds. */
export interface PodUsage {
  cpuMs: number;
  at: number;
  bytes: number;
}

export async function usageByPod(cluster: Cluster): Promise<Map<string, PodUsage>> {
  const all = new Map<string, PodUsage>();
  for (const node of await workersOf(cluster)) {
    const { pods } = JSON.parse(
      await kubectl(cluster, ['get', '--raw', `/api/v1/nodes/${node}/proxy/stats/summary`]),
    ) as KubeletSummary;
    for (const {
      podRef: { name, namespace },
      cpu,
      memory,
    } of pods)
      if (namespace === cluster.namespace && cpu?.usageCoreNanoSeconds !== undefined)
        all.set(name, {
          cpuMs: cpu.usageCoreNanoSeconds / 1e6,
          at: Date.parse(cpu.time),
          bytes: memory?.workingSetBytes ?? 0,
        });
  }
  return all;
}

/**
 * Returns the usage of each service or server, for all its pods: cores between two measurements, and megabytes at the
 * second.
 */
export function usageByWorkload(
  before: Map<string, PodUsage>,
  after: Map<string, PodUsage>,
): Map<string, { pods: number; cores: number; megabytes: number }> {
  const sums = new Map<string, { pods: number; cores: number; megabytes: number }>();
  for (const [pod, { cpuMs, at, bytes }] of after) {
    const was = before.get(pod);
    if (!was || at <= was.at) continue;
    const name = workloadOf(pod);
    const sum = sums.get(name) ?? { pods: 0, cores: 0, megabytes: 0 };
    sums.set(name, {
      pods: sum.pods + 1,
      cores: sum.cores + (cpuMs - was.cpuMs) / (at - was.at),
      megabytes: sum.megabytes + bytes / 2 ** 20,
    });
  }
  return new Map([...sums].sort(([a], [b]) => a.localeCompare(b)));
}

/**
 * Derives a workload from a pod's name: `orders` for `orders-848c5d5dc6-28ffw`, `kafka-brokers` for `kafka-brokers-0`.
 */
export function workloadOf(pod: string): string {
  return pod.replace(/-[0-9a-f]{8,10}-[a-z0-9]{5}$|-\d+$/, '');
}
