/** The requests that a Deployment's pods are handling at one moment. */
export interface RequestsInFlight {
  /** The sum of in-flight requests over the ready pods. */
  requests: number;
  /** The number of desired pods that are not ready, and so report no count. */
  unready: number;
}

/**
 * Returns the replicas needed at `perReplica` concurrent requests each. Unready pods count as idle when scaling up and
 * as busy when scaling down, since overload may be why they are unready. If they raise the result, `needed` is the
 * number without them.
 */
export function replicasForRequests(
  { requests, unready }: RequestsInFlight,
  { perReplica, current }: { perReplica: number; current: number },
): { replicas: number; needed?: number } {
  const needed = Math.ceil(requests / perReplica);
  const replicas = needed >= current ? needed : Math.min(current, needed + unready);
  return { replicas, ...(needed < replicas && { needed }) };
}
