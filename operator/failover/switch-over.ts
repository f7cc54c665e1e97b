import { ApiServerError } from '../kubernetes/api-server-error.ts';
import type { ApiServer } from '../kubernetes/api-server.ts';
import { RESOURCE, type ResilientService } from '../resource/resilient-service.ts';

/** Annotation by which a user requests a switch-over. Its value is a pod's name, or `next`. */
const SWITCH_OVER = 'tradewind.dev/switch-over';
const CONFLICT = 409;

/**
 * Removes a switch-over request from the resource, so that only one operator acts on it, and only once.
 * @returns the requested pod
 */
export async function takeRequest(
  { metadata: { name, namespace, resourceVersion, annotations } }: ResilientService,
  api: ApiServer,
): Promise<string | undefined> {
  const wanted = annotations?.[SWITCH_OVER];
  if (wanted === undefined) return undefined;
  try {
    await api.custom.patchNamespacedCustomObject({
      ...RESOURCE,
      namespace,
      name,
      body: { metadata: { resourceVersion, annotations: { [SWITCH_OVER]: null } } },
    });
    return wanted;
  } catch (error) {
    // The resource has changed, or another operator has taken the request.
    if (error instanceof ApiServerError && error.status === CONFLICT) return undefined;
    throw error;
  }
}
