/**
 * Limit on periodic reconciles per second. With more resources each is reconciled less often, but a change still
 * triggers a reconcile at once.
 */
export const RECONCILES_PER_SECOND = 200;

/**
 * A settled reconciler is run again within this many intervals, to find the changes that nothing reports: a new
 * partition, a member's new subscription, or records that retention has removed.
 */
export const SETTLED_INTERVALS = 100;

/** Returns the interval between two reconciles of one resource among so many. */
export function reconcileIntervalMs(leastMs: number, resources: number): number {
  return Math.max(leastMs, (resources / RECONCILES_PER_SECOND) * 1_000);
}
