import { kubectl, kubectlJson, type Cluster } from '@tradewind/kubernetes/kubectl.ts';

/** A ready pod that a Service sends requests to. */
export interface Replica {
  pod: string;
  address: string;
  node: string;
}

interface EndpointSlice {
  endpoints:
    { addresses: [string]; conditions: { ready?: boolean }; nodeName: string; targetRef: { name: string } }[] | null;
}

/** Returns the replicas that are in the traffic of a service. */
export async function replicasOf(cluster: Cluster, service: string): Promise<Replica[]> {
  const selector = `kubernetes.io/service-name=${service}`;
  const { items } = await kubectlJson<{ items: EndpointSlice[] }>(cluster, ['get', 'endpointslices', '-l', selector]);
  return items
    .flatMap(({ endpoints }) => endpoints ?? [])
    .filter(({ conditions }) => conditions.ready)
    .map(({ addresses: [address], nodeName, targetRef }) => ({ pod: targetRef.name, address, node: nodeName }));
}

/** Returns a Deployment's desired number of replicas. */
export async function sizeOf(cluster: Cluster, deployment: string): Promise<number> {
  return Number(await kubectl(cluster, ['get', 'deployment', deployment, '--output', 'jsonpath={.spec.replicas}']));
}
