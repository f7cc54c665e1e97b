import { kubectl, kubectlJson, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { replicasOf } from '../replicas.ts';

interface Pod {
  metadata: { name: string };
  spec: { nodeName?: string };
  status: { phase: string };
}

/** How far the replacement of a hung pod has come. */
export interface Replacement {
  hungServes: boolean;
  successor: 'absent' | 'unscheduled' | 'pending' | 'loading' | 'connecting' | 'serves';
}

const AWAITED = {
  absent: 'the operator to replace the hung pod',
  unscheduled: 'a node with room for the new pod',
  pending: "the new pod's container to start",
  loading: 'the new pod to load its code',
  connecting: 'the new pod to become ready',
  serves: undefined,
};

/** Names the next thing that must happen; undefined once the hung pod is replaced. */
export function findAwaited({ hungServes, successor }: Replacement): string | undefined {
  return hungServes ? 'the hung pod to leave the traffic' : AWAITED[successor];
}

export async function podsOf(cluster: Cluster, service: string): Promise<Pod[]> {
  const selector = `app.kubernetes.io/name=${service},app.kubernetes.io/component=service`;
  return (await kubectlJson<{ items: Pod[] }>(cluster, ['get', 'pods', '--selector', selector])).items;
}

/** Looks at a service in which a pod hangs. `known` names the pods that the service had before. */
export async function observeReplacement(
  cluster: Cluster,
  { service, hung, known }: { service: string; hung: string; known: string[] },
): Promise<Replacement> {
  const serving = (await replicasOf(cluster, service)).map(({ pod }) => pod);
  const hungServes = serving.includes(hung);
  if (serving.some((pod) => !known.includes(pod))) return { hungServes, successor: 'serves' };
  const pod = (await podsOf(cluster, service)).find(({ metadata }) => !known.includes(metadata.name));
  return { hungServes, successor: pod ? await observeStart(cluster, pod) : 'absent' };
}

async function observeStart(cluster: Cluster, { metadata, spec, status }: Pod): Promise<Replacement['successor']> {
  if (spec.nodeName === undefined) return 'unscheduled';
  if (status.phase !== 'Running') return 'pending';
  return (await kubectl(cluster, ['logs', metadata.name, '--tail', '1'])) ? 'connecting' : 'loading';
}
