import { ApiServerError } from './api-server-error.ts';
import type { ApiServer } from './api-server.ts';
import type { Deployment, Pod } from './objects.ts';
import { isSelected } from './selector.ts';

const MISSING = 404;

/** Whether the pod is ready, which means that Services send it traffic. */
export function isReady({ status }: Pod): boolean {
  return status?.conditions?.some((each) => each.type === 'Ready' && each.status === 'True') ?? false;
}

/**
 * Whether a pod belongs to a Deployment. Labels are not enough, since pods of Jobs or other Deployments may have the
 * same. So its owner must also be a ReplicaSet that is named after the Deployment and the pod's template hash.
 */
export function isPodOf(
  { metadata }: Pick<Pod, 'metadata'>,
  { metadata: { name }, spec: { selector } }: Deployment,
): boolean {
  const { labels, ownerReferences = [] } = metadata;
  const replicaSet = `${name}-${labels?.['pod-template-hash']}`;
  return (
    isSelected(selector, labels) &&
    ownerReferences.some((owner) => owner.kind === 'ReplicaSet' && owner.name === replicaSet)
  );
}

/** Formats an IP address as the host of a URL, with brackets for IPv6. */
export function urlHost(address: string): string {
  return address.includes(':') ? `[${address}]` : address;
}

/**
 * Patches a pod.
 * @param patch a JSON merge patch.
 * @throws as any request to the API server, but not when the pod is gone
 */
export async function changePod(api: ApiServer, pod: Pod, patch: object): Promise<void> {
  const { namespace, name } = pod.metadata;
  await ignoreMissing(api.core.patchNamespacedPod({ namespace, name, body: patch }));
}

/**
 * Deletes a pod.
 * @throws as any request to the API server, but not when the pod is gone
 */
export async function deletePod(api: ApiServer, pod: Pod): Promise<void> {
  const { namespace, name, uid } = pod.metadata;
  await ignoreMissing(api.core.deleteNamespacedPod({ namespace, name, body: { preconditions: { uid } } }));
}

async function ignoreMissing(answer: Promise<unknown>): Promise<void> {
  try {
    await answer;
  } catch (error) {
    if (!(error instanceof ApiServerError && error.status === MISSING)) throw error;
  }
}
