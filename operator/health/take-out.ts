import type { Clock } from '@tradewind/chassis/clock.ts';
import type { ApiServer } from '../kubernetes/api-server.ts';
import type { Deployment, NetworkPolicy, Pod, Service } from '../kubernetes/objects.ts';
import { changePod, deletePod } from '../kubernetes/pods.ts';
import type { HealthSpec } from '../resource/health.ts';
import { findLooseLabel } from './loose-label.ts';
import { takeOutPatch } from './taken-out.ts';

interface TakeOutOptions {
  api: ApiServer;
  clock: Clock;
  deployment: Deployment;
  health: HealthSpec;
  because: string;
}

/**
 * How long a pod that is stranded on a dead node is kept. By then Kubernetes knows that the node is dead, and schedules
 * no pod there.
 */
const LEFT_BEHIND_FOR_MS = 60_000;

/**
 * Detaches a pod from its Services and its Deployment by removing a label, so that the Deployment creates a
 * replacement. If removing any label would change what NetworkPolicies allow, the pod is deleted instead.
 * @returns whether the pod is kept for inspection
 */
export async function takeOut(pod: Pod, { api, clock, deployment, health, because }: TakeOutOptions): Promise<boolean> {
  const { namespace } = deployment.metadata;
  const [services, policies] = await Promise.all([
    api.core.listNamespacedService({ namespace }),
    api.networking.listNamespacedNetworkPolicy({ namespace }),
  ]);
  const label = findLooseLabel(pod, {
    deployment,
    services: services.items as Service[],
    policies: policies.items as NetworkPolicy[],
  });
  const deleteAfter = clock.now() + health.deleteAfterSeconds * 1_000;
  if (label === undefined) await deletePod(api, pod);
  else await changePod(api, pod, takeOutPatch(pod, deployment, { label, because, deleteAfter }));
  return label !== undefined;
}

/**
 * Makes the Deployment replace a pod that is stranded on a dead node. The pod keeps its labels and stays for a while,
 * so the scheduler counts it when spreading pods, and prefers another node.
 */
export async function leaveBehind(
  pod: Pod,
  { api, clock, deployment, because }: Omit<TakeOutOptions, 'health'>,
): Promise<void> {
  const deleteAfter = clock.now() + LEFT_BEHIND_FOR_MS;
  await changePod(api, pod, takeOutPatch(pod, deployment, { because, deleteAfter }));
}
