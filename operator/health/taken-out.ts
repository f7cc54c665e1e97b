import type { Deployment, Pod } from '../kubernetes/objects.ts';

/**
 * Key of the label that marks a pod as taken out, which means detached from its Deployment. The annotation with the
 * same key holds the reason and the removed labels.
 */
const TAKEN_OUT = 'tradewind.dev/taken-out';
/** Annotation with the time at which a pod that was taken out is deleted. Users can edit it to keep the pod longer. */
const DELETE_AFTER = 'tradewind.dev/delete-after';

interface Removal {
  because: string;
  /** Name of the label to remove from the pod, if any. */
  label?: string;
  /** When the pod is to be deleted, in epoch milliseconds. */
  deleteAfter: number;
}

/**
 * Builds the patch that detaches a pod from its ReplicaSet, which then creates a replacement. The Deployment becomes
 * the pod's owner, so the pod is deleted with it, and `kubectl drain` may evict it.
 */
export function takeOutPatch(
  { metadata }: Pod,
  deployment: Deployment,
  { because, label, deleteAfter }: Removal,
): object {
  const { name, uid } = deployment.metadata;
  const removed = label === undefined ? {} : { [label]: metadata.labels?.[label] };
  return {
    metadata: {
      uid: metadata.uid,
      labels: { ...(label !== undefined && { [label]: null }), [TAKEN_OUT]: 'true' },
      annotations: {
        [TAKEN_OUT]: JSON.stringify({ because, removed }),
        [DELETE_AFTER]: new Date(deleteAfter).toISOString(),
      },
      ownerReferences: [{ apiVersion: 'apps/v1', kind: 'Deployment', name, uid, controller: true }],
    },
  };
}

export function isTakenOut({ metadata: { labels } }: Pod): boolean {
  return labels?.[TAKEN_OUT] !== undefined;
}

export function isTakenOutOf(pod: Pod, { metadata: { uid } }: Deployment): boolean {
  return isTakenOut(pod) && (pod.metadata.ownerReferences?.some((owner) => owner.uid === uid) ?? false);
}

export interface TakenOutPod {
  name: string;
  because: string;
  deleteAfter: string;
}

export function describeTakenOut({ metadata: { name, annotations = {} } }: Pod): TakenOutPod {
  return { name, because: readReason(annotations[TAKEN_OUT]), deleteAfter: annotations[DELETE_AFTER] ?? 'never' };
}

/** Reads the reason from the taken-out annotation. Users may have edited it, so it need not be JSON. */
function readReason(text = ''): string {
  try {
    return String((JSON.parse(text) as { because?: unknown }).because);
  } catch {
    return 'unknown reason';
  }
}

/**
 * Returns the oldest taken-out pods beyond the number that may be kept, so that a recurring fault cannot fill the
 * nodes.
 */
export function findSurplus(takenOut: readonly Pod[], mayStay: number): Pod[] {
  const staying = takenOut.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  return staying
    .sort((a, b) => a.metadata.creationTimestamp.getTime() - b.metadata.creationTimestamp.getTime())
    .slice(0, Math.max(0, staying.length - mayStay));
}

export function isDue(pod: Pod, now: number): boolean {
  const { annotations, deletionTimestamp } = pod.metadata;
  return isTakenOut(pod) && deletionTimestamp === undefined && now >= Date.parse(annotations?.[DELETE_AFTER] ?? '');
}
