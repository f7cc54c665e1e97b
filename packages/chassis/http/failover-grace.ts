import type { Clock } from '../clock.ts';
import type { Health } from './health.ts';

/** How long a pod stays ready without its database. */
const GRACE_MS = 60_000;
/** A check that takes longer waits for a silent server, and the kubelet would count that as a failure. */
const ANSWER_WITHIN_MS = 1_000;

/** Whether a reason for being unready is one that a failover of the database ends. It may follow the name of a service. */
export function isDatabaseAway(reason: string): boolean {
  return /(^|: )store-(unavailable|unchecked)$/.test(reason);
}

/**
 * Keeps a pod that was ready among its Service's endpoints while its database fails over. All pods lack the database
 * then, and requests that wait for it need them as soon as it is back. Under `serve`, the services start anew after it.
 */
export function withFailoverGrace(health: Health, clock: Clock): Health {
  let readyAt = -Infinity;
  const unreadyReasons = async () => {
    const reasons = await health.unreadyReasons();
    if (reasons.length === 0) readyAt = clock.elapsed();
    return reasons;
  };
  const staysReady = () =>
    new Promise<boolean>((resolve) => {
      if (clock.elapsed() - readyAt >= GRACE_MS) return resolve(false);
      const cancel = clock.after(ANSWER_WITHIN_MS, () => resolve(true));
      unreadyReasons()
        .then(
          (reasons) => resolve(reasons.every((reason) => reason === 'starting' || isDatabaseAway(reason))),
          () => resolve(false),
        )
        .finally(cancel);
    });
  return { ...health, unreadyReasons, staysReady };
}
