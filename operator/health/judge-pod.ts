import { ACTIVE } from '../resource/failover.ts';
import { REPLACE_AFTER_SECONDS, type HealthSpec } from '../resource/health.ts';
import type { ResilientService } from '../resource/resilient-service.ts';
import { isSilent, type JudgedPod } from './choice.ts';
import { damp } from './damping.ts';
import { isOverdue, isSlowedByNode, longestStallOn, type Witness } from './node-state.ts';
import type { ObservedPod } from './observed-pods.ts';

/**
 * Decides whether one pod may be suspended, resumed or replaced. `chooseMeasures` later limits how many pods may be out
 * of the traffic.
 */
export function judgePod(
  observed: ObservedPod,
  { health, failover }: ResilientService['spec'],
  witnesses: () => readonly Witness[],
): ObservedPod & JudgedPod {
  const replaceAfterMs = (health?.replaceAfterSeconds ?? REPLACE_AFTER_SECONDS) * 1_000;
  const { maySuspend, mayReturn } = damp(observed.suspendedAgoMs);
  // The active pod is its Service's only endpoint, so it stays in the traffic until failover has moved the role.
  const isActive = failover !== undefined && observed.pod.metadata.labels?.[failover.label] === ACTIVE;
  return {
    ...observed,
    overdue: isSilent(observed) && isOverdue(observed.probe, longestStallOn(observed, witnesses()), replaceAfterMs),
    answersLate: answersLate(observed, health),
    maySuspend: maySuspend && !isActive && !isExcused(observed, health, witnesses),
    // A standby may always return: while suspended it cannot take over, and it gets no traffic when it returns.
    mayReturn: mayReturn || failover !== undefined,
  };
}

function isExcused(
  observed: ObservedPod,
  health: HealthSpec | undefined,
  witnesses: () => readonly Witness[],
): boolean {
  return health !== undefined && isSilent(observed) && isSlowedByNode(observed, witnesses(), health.silentForMs);
}

/**
 * Tells a slow pod from a hung one. When a pod falls silent, a hung one has given no answer for about `silentForMs`,
 * while a slow one has answered late several times.
 */
function answersLate(observed: ObservedPod, health: HealthSpec | undefined): boolean {
  return health !== undefined && isSilent(observed) && observed.probe.lifelessForMs < health.silentForMs / 2;
}
