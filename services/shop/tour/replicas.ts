import { kubectlJson, type Cluster } from '@tradewind/kubernetes/kubectl.ts';

/** k8s/values/tour.yaml gives this service three replicas. */
export const REPLICATED = 'customers';

/** A ready pod that a Service sends requests to. */
export interface Replica {
  pod: string;
  node: string;
}

interface EndpointSlice {
  endpoints: { conditions: { ready?: boolean }; nodeName: string; targetRef: { name: string } }[] | null;
}

/** Returns the replicas that are in the traffic of a service. */
export async function replicasOf(cluster: Cluster, service: string): Promise<Replica[]> {
  const selector = `kubernetes.io/service-name=${service}`;
  const { items } = await kubectlJson<{ items: EndpointSlice[] }>(cluster, ['get', 'endpointslices', '-l', selector]);
  return items
    .flatMap(({ endpoints }) => endpoints ?? [])
    .filter(({ conditions }) => conditions.ready)
    .map(({ nodeName, targetRef }) => ({ pod: targetRef.name, node: nodeName }));
}

/** @throws Error in one line if the service has none */
export async function someReplicaOf(cluster: Cluster, service: string): Promise<Replica> {
  const [replica] = await replicasOf(cluster, service);
  if (!replica) throw new Error(`${service} has no ready replica: see kubectl get pods`);
  return replica;
}

/** The operator's view of a service that it scales. */
export interface Scaling {
  size: number;
  /** The replicas that the signals ask for. The operator may hold them back, and `why` then says so. */
  wanted: number;
  why: string;
}

interface ScaledResource {
  status: {
    desiredReplicas: number;
    signals: { replicas?: number }[];
    conditions: { type: string; message: string }[];
  };
}

export async function scalingOf(cluster: Cluster, service: string): Promise<Scaling> {
  const { status } = await kubectlJson<ScaledResource>(cluster, ['get', 'resilientservice', service]);
  return {
    size: status.desiredReplicas,
    wanted: Math.max(...status.signals.map(({ replicas = 0 }) => replicas)),
    why: status.conditions.find(({ type }) => type === 'Ready')?.message ?? '',
  };
}
