const WINDOW_MS = 15_000;
const MAX_SUSPENSIONS = 3;
const FIRST_STAY_MS = 1_000;
/**
 * How long a pod that was suspended repeatedly stays out of the traffic. The kubelet marks it ready again within this
 * time anyway.
 */
const REPEATED_STAY_MS = 10_000;

/**
 * Limits how often a pod leaves the traffic and returns. Each change is a write to the API server, and work for every
 * node.
 * @param suspendedAgoMs how long ago each of the pod's suspensions began
 */
export function damp(suspendedAgoMs: readonly number[]): { maySuspend: boolean; mayReturn: boolean } {
  const recent = suspendedAgoMs.filter(isRecent);
  return {
    maySuspend: recent.length < MAX_SUSPENSIONS,
    mayReturn: Math.min(...recent) >= (recent.length > 1 ? REPEATED_STAY_MS : FIRST_STAY_MS),
  };
}

/** Whether a suspension is recent enough to count for flap damping. */
export function isRecent(agoMs: number): boolean {
  return agoMs < WINDOW_MS;
}
