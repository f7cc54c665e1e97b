import { openPortForward } from '@tradewind/kubernetes/kubectl/port-forward.ts';
import { kubectl, kubectlJson, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { sumMetric } from '@tradewind/operator/signals/pod-metrics.ts';

interface OperatorPod {
  metadata: { name: string; uid: string };
  spec: { nodeName: string };
}

interface NodeSummary {
  pods: { podRef: { uid: string }; memory?: { workingSetBytes?: number } }[];
}

/**
 * Reads the operator's counters. Requests are summed over all pods; the memory is that of the largest pod, which
 * is the leader.
 */
export async function readCounters(cluster: Cluster) {
  const pages = await Promise.all((await findPods(cluster)).map((pod) => readMetrics(cluster, pod)));
  const ofEach = (metric: string) => pages.map((page) => sumMetric(page, metric) ?? NaN);
  return {
    at: Date.now(),
    requests: ofEach('kubernetes_requests_total').reduce((sum, each) => sum + each, 0),
    residentBytes: Math.max(...ofEach('process_resident_memory_bytes')),
  };
}

/**
 * Reads the memory of the pod that uses most, in bytes. The kubelet has the figure that `kubectl top` shows, and needs
 * no metrics-server.
 */
export async function readWorkingSet(cluster: Cluster): Promise<number> {
  const sizes = (await findPods(cluster)).map(async ({ metadata, spec }) => {
    const summary = await kubectl(cluster, ['get', '--raw', `/api/v1/nodes/${spec.nodeName}/proxy/stats/summary`]);
    const own = (JSON.parse(summary) as NodeSummary).pods.find(({ podRef }) => podRef.uid === metadata.uid);
    return own?.memory?.workingSetBytes ?? NaN;
  });
  return Math.max(...(await Promise.all(sizes)));
}

async function findPods(cluster: Cluster): Promise<OperatorPod[]> {
  const command = ['get', 'pods', '--selector', 'app.kubernetes.io/component=operator'];
  return (await kubectlJson<{ items: OperatorPod[] }>(cluster, command)).items;
}

async function readMetrics(cluster: Cluster, { metadata }: OperatorPod): Promise<string> {
  const forward = await openPortForward(cluster, `pod/${metadata.name}`, 9090);
  try {
    return await (await fetch(`${forward.origin}/metrics`)).text();
  } finally {
    await forward.close();
  }
}
