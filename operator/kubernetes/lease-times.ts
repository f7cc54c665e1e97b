export const SHORTEST_LEASE_SECONDS = 2;
/** The duration that the Lease grows to under strain. controller-runtime, and so KEDA, always uses this duration. */
const PATIENT_LEASE_SECONDS = 15;
/** How long the Lease keeps the patient duration after a late renewal. */
const PATIENT_FOR_MS = 300_000;
const RENEW_AT_LEAST_EVERY_MS = 2_000;

interface Strain {
  /** The configured duration of the Lease. */
  leaseSeconds: number;
  /** The slowest recent response time of the API server. */
  slowestMs: number;
  /** How long ago a renewal last came too late. */
  lateAgoMs: number;
}

export interface LeaseTimes {
  /** The duration that is written into the Lease. */
  seconds: number;
  renewEveryMs: number;
  /** How long the holder acts after it began a renewal. It stops before the Lease expires, so that its last writes end first. */
  leadsForMs: number;
}

/**
 * Chooses the times of the leader's Lease. A short Lease replaces a dead leader soon, and a long one keeps a leader that
 * is short of CPU. So the Lease is short until the API server answers slowly, or until a renewal has come too late.
 */
export function leaseTimes({ leaseSeconds, slowestMs, lateAgoMs }: Strain): LeaseTimes {
  const marginMs = (leaseSeconds * 1_000) / 4;
  const renewEveryMs = Math.min(marginMs, RENEW_AT_LEAST_EVERY_MS);
  const needed = lateAgoMs < PATIENT_FOR_MS ? Infinity : Math.ceil((3 * slowestMs + renewEveryMs + marginMs) / 1_000);
  const seconds = Math.max(leaseSeconds, Math.min(needed, PATIENT_LEASE_SECONDS));
  return { seconds, renewEveryMs, leadsForMs: seconds * 1_000 - marginMs };
}
