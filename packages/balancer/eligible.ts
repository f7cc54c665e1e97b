import type { Health } from './health.ts';

/** The fields of a replica that decide whether it may take a request. */
export interface Replica {
  /** The replica's tier. Tier 0 serves, and the next tier takes over when no replica of an earlier one can. */
  tier: number;
  health: Health;
  /** Whether the replica currently answers nothing, while others do. */
  silent: boolean;
}

export interface EligibilityPolicy {
  /**
   * If less than this share of a tier's replicas is active, the tier's ejected replicas get requests too. Otherwise the
   * few active ones would be overloaded one after another.
   */
  minActiveShare: number;
  /** How long a recovered replica must stay healthy before it takes the traffic back from the standbys, in ms. */
  failbackMs: number;
}

export const defaultEligibilityPolicy: EligibilityPolicy = { minActiveShare: 0.3, failbackMs: 10_000 };

/** Whether a replica may get requests. */
export function isActive({ health, silent }: Pick<Replica, 'health' | 'silent'>): boolean {
  return health.status === 'active' && !health.draining && !silent;
}

/**
 * Returns the replicas among which a strategy chooses. If none is known to be healthy, these are the ones that may
 * still answer, or else all.
 */
export function eligible<R extends Replica>(
  replicas: readonly R[],
  now: number,
  policy: EligibilityPolicy,
): readonly R[] {
  if (replicas.every((replica) => replica.tier === replicas[0]?.tier && isActive(replica))) return replicas;
  const tiers = [...new Set(replicas.map(({ tier }) => tier))].sort((one, other) => one - other);
  const active = tiers.map((tier) => activeOf(replicas, tier, policy));
  const stable = active.find((members) => members.some(({ health }) => isStable(health, now, policy)));
  const able = stable ?? active.find((members) => members.length > 0);
  if (able) return able;
  const draining = replicas.filter(({ health, silent }) => health.status === 'active' && !silent);
  return draining.length ? draining : replicas;
}

function activeOf<R extends Replica>(replicas: readonly R[], tier: number, { minActiveShare }: EligibilityPolicy): R[] {
  const members = replicas.filter((replica) => replica.tier === tier);
  const active = members.filter(isActive);
  if (active.length === 0 || active.length / members.length >= minActiveShare) return active;
  const mayHelp = ({ health, silent }: R) => !silent && health.status === 'ejected' && health.cause !== 'unreachable';
  return members.filter((member) => isActive(member) || mayHelp(member));
}

function isStable(health: Health, now: number, { failbackMs }: EligibilityPolicy): boolean {
  return health.status === 'active' && now - health.since >= failbackMs;
}
