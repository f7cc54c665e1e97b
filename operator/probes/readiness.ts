import type { ContainerStatus, Pod } from '../kubernetes/objects.ts';
import { isReady } from '../kubernetes/pods.ts';

/** Reason of the condition `Ready` of a pod that the operator has suspended. */
export const SUSPENDED = 'SuspendedByTradewind';
/** A readiness change within this time after a container's start may be left over from the previous container. */
const SETTLED_AFTER_MS = 10_000;

/** Whether the operator has marked a pod as not ready, although the kubelet considers it ready. */
export function isSuspended(pod: Pod): boolean {
  const condition = readyConditionOf(pod);
  return condition?.status === 'False' && condition.reason === SUSPENDED;
}

export function isReadyByKubelet(pod: Pod): boolean {
  return isReady(pod) || isSuspended(pod);
}

/**
 * Whether a pod is ready, or has been ready since this container started. The latter is assumed if it turned unready
 * only after the container had run for a while.
 */
export function hasBeenReady(pod: Pod, { state }: ContainerStatus): boolean {
  const changedAt = Number(readyConditionOf(pod)?.lastTransitionTime);
  return isReadyByKubelet(pod) || changedAt - Number(state?.running?.startedAt) >= SETTLED_AFTER_MS;
}

function readyConditionOf({ status }: Pod) {
  return status?.conditions?.find(({ type }) => type === 'Ready');
}
