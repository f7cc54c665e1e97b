import { PatchStrategy, setHeaderOptions } from '@kubernetes/client-node';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { ApiServerError } from '../kubernetes/api-server-error.ts';
import type { ApiServer } from '../kubernetes/api-server.ts';
import type { Pod } from '../kubernetes/objects.ts';
import { SUSPENDED } from '../probes/readiness.ts';

export type Change = { to: 'suspended'; because: string } | { to: 'serves' };

/**
 * The result of writing a pod's status. `outdated`: the pod changed or was deleted since it was read. `forbidden`: the
 * Role lacks the right to `pods/status`.
 */
export type WriteResult = 'written' | 'outdated' | 'forbidden';

const REFUSALS: Record<number, WriteResult> = { 403: 'forbidden', 404: 'outdated', 409: 'outdated' };

/**
 * Takes a pod out of the traffic, or puts it back, by setting its `Ready` condition. The kubelet restores its own value
 * within 10 s, so no pod stays out if the operator dies. The write carries the pod's resourceVersion, so it never
 * overwrites a newer status.
 * @throws when the API server does not answer, or refuses for another reason
 */
export async function writeReadiness(
  { metadata: { namespace, name, resourceVersion } }: Pod,
  change: Change,
  { api, clock }: { api: ApiServer; clock: Clock },
): Promise<WriteResult> {
  const verdict =
    change.to === 'suspended'
      ? { status: 'False', reason: SUSPENDED, message: `The pod did not answer the operator (${change.because}).` }
      : { status: 'True', reason: null, message: null };
  const condition = { type: 'Ready', ...verdict, lastTransitionTime: new Date(clock.now()).toISOString() };
  const body = { metadata: { resourceVersion }, status: { conditions: [condition] } };
  try {
    await api.core.patchNamespacedPodStatus(
      { namespace, name, body },
      setHeaderOptions('Content-Type', PatchStrategy.StrategicMergePatch),
    );
    return 'written';
  } catch (error) {
    const result = error instanceof ApiServerError ? REFUSALS[error.status] : undefined;
    if (!result) throw error;
    return result;
  }
}
