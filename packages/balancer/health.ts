import { backoffMs } from '@tradewind/chassis/backoff.ts';

/** The health state of a replica. Times are on `Clock.elapsed`. */
export type Health =
  | {
      status: 'active';
      /** When the replica's last ejection ended; -Infinity if it was never ejected. */
      since: number;
      /** The numbers of consecutive failed requests and failed probes. */
      failures: number;
      failedProbes: number;
      /** Whether the replica is about to stop: it finishes its requests, and wants no more. */
      draining: boolean;
      /** How often the replica was ejected recently. Each ejection lasts longer than the one before. */
      ejections: number;
    }
  | { status: 'ejected'; cause: EjectionCause; until: number; passedProbes: number; ejections: number };

export type EjectionCause = 'unreachable' | 'failing' | 'unready' | 'outlier';

export type HealthEvent =
  /** A request was answered, whatever the answer says. */
  | 'answered'
  /** No answer came by the deadline. */
  | 'timed-out'
  /** The connection was refused, or broke. */
  | 'unreachable'
  /** The replica answers with errors far more often than another one. */
  | 'outlier'
  | 'probe-passed'
  | 'probe-failed'
  /** An answer, to a request or a probe, that says that the replica is about to stop. */
  | 'draining';

export interface HealthPolicy {
  /** The number of consecutive timeouts that ejects a replica. */
  maxFailures: number;
  /** The numbers of consecutive probes that eject a replica, and that bring it back. */
  maxFailedProbes: number;
  probesToReturn: number;
  /** The duration of the first ejection, in ms. It doubles each time, up to `maxEjectionMs`. */
  ejectionMs: number;
  maxEjectionMs: number;
  /** A replica that has been healthy for this long has its earlier ejections forgotten. */
  forgiveMs: number;
  /** How long a returning replica takes to ramp up to its full share of the traffic. */
  slowStartMs: number;
}

export const defaultHealthPolicy: HealthPolicy = {
  maxFailures: 3,
  maxFailedProbes: 2,
  probesToReturn: 1,
  ejectionMs: 1_000,
  maxEjectionMs: 30_000,
  forgiveMs: 60_000,
  slowStartMs: 5_000,
};

export const neverAway: Health = {
  status: 'active',
  since: -Infinity,
  failures: 0,
  failedProbes: 0,
  draining: false,
  ejections: 0,
};

/** Returns a replica's health state after an event. */
export function observe(health: Health, event: HealthEvent, now: number, policy: HealthPolicy): Health {
  return health.status === 'active'
    ? whileActive(health, event, now, policy)
    : whileEjected(health, event, now, policy);
}

type Active = Extract<Health, { status: 'active' }>;
type Ejected = Extract<Health, { status: 'ejected' }>;

function whileActive(health: Active, event: HealthEvent, now: number, policy: HealthPolicy): Health {
  switch (event) {
    case 'answered':
      return health.failures === 0 ? health : { ...health, failures: 0 };
    case 'probe-passed':
      return { ...health, failedProbes: 0, draining: false, ejections: ejectionsLately(health, now, policy) };
    case 'timed-out':
      if (health.failures + 1 >= policy.maxFailures) return eject(health, 'failing', now, policy);
      return { ...health, failures: health.failures + 1 };
    case 'probe-failed':
      if (health.failedProbes + 1 >= policy.maxFailedProbes) return eject(health, 'unready', now, policy);
      return { ...health, failedProbes: health.failedProbes + 1 };
    case 'draining':
      return { ...health, draining: true };
    default:
      return eject(health, event, now, policy);
  }
}

function ejectionsLately({ since, ejections }: Active, now: number, { forgiveMs }: HealthPolicy): number {
  return now - since >= forgiveMs ? 0 : ejections;
}

/** Ejects a replica. One that announced its stop gets no penalty, and is back as soon as it is ready. */
function eject({ draining, ejections }: Active, cause: EjectionCause, now: number, policy: HealthPolicy): Ejected {
  if (draining) return { status: 'ejected', cause, until: now, passedProbes: 0, ejections };
  const away = backoffMs(ejections, policy.ejectionMs, policy.maxEjectionMs);
  return { status: 'ejected', cause, until: now + away, passedProbes: 0, ejections: ejections + 1 };
}

/**
 * Applies an event to an ejected replica. The replica returns after successful probes, but not before its ejection time
 * is over: one that passes probes and fails requests must not flap.
 */
function whileEjected(health: Ejected, event: HealthEvent, now: number, policy: HealthPolicy): Health {
  const passed = event === 'answered' || event === 'probe-passed';
  if (!passed) return { ...health, passedProbes: 0 };
  const passedProbes = health.passedProbes + 1;
  if (now < health.until || passedProbes < policy.probesToReturn) return { ...health, passedProbes };
  return { status: 'active', since: now, failures: 0, failedProbes: 0, draining: false, ejections: health.ejections };
}

/** Returns the share of its weight that a replica gets, which grows during the slow start. */
export function warmth(health: Health, now: number, { slowStartMs }: HealthPolicy): number {
  if (health.status === 'ejected' || slowStartMs === 0) return 1;
  return Math.min(1, Math.max(0.1, (now - health.since) / slowStartMs));
}
