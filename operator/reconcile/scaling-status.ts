import type { DampedPlan } from '../damping/damped-plan.ts';
import { describeBackoffs, joinMessages } from '../damping/describe-backoffs.ts';
import { describeMissing, type Obstacle } from '../plan/obstacle.ts';
import type { Reading } from '../plan/plan.ts';
import type { Deployment } from '../kubernetes/objects.ts';
import type { ResilientService } from '../resource/resilient-service.ts';
import type { StatusPart } from './status-writer.ts';

/** The result of one scaling reconcile. */
export type Finding =
  | { state: 'scaled'; from: number; plan: DampedPlan; readings: readonly Reading[]; deployment: Deployment }
  | { state: 'left-alone'; obstacle: Obstacle };

/** Builds the `Ready` condition and the scaling fields of the status from the result of a reconcile. */
export function describeFinding({ metadata: { generation }, spec }: ResilientService, finding: Finding): StatusPart {
  return {
    ...(generation !== undefined && { observedGeneration: generation }),
    ...(finding.state === 'scaled' && describeSize(finding)),
    condition: judge(finding, spec.replicas),
  };
}

/** Builds the `Ready` condition of a resource without signals, so that `kubectl wait` and Argo CD can ask any resource for it. */
export function describeUnscaled({ spec }: ResilientService, deployment: Deployment | undefined): StatusPart {
  if (!deployment) return { condition: { status: 'False', ...describeMissing(spec.deployment) } };
  const message = 'There are no signals, so the operator leaves the number of pods alone.';
  return { condition: { status: 'True', reason: 'NotScaled', message } };
}

function judge(finding: Finding, pinned: number | undefined): StatusPart['condition'] {
  if (finding.state === 'left-alone') return { status: 'False', ...finding.obstacle };
  const blind = finding.readings.flatMap((each) =>
    each.state === 'unreadable' ? [`${each.signal} cannot be read: ${each.problem}`] : [],
  );
  switch (finding.plan.reason) {
    case 'Pinned':
      return {
        status: 'True',
        reason: 'Pinned',
        message: `Held at ${pinned} by spec.replicas. Remove it to follow the signals.`,
      };
    case 'SignalUnreadable':
      return {
        status: 'False',
        reason: 'SignalUnreadable',
        message: `No replica is taken away while ${blind.join('; ')}`,
      };
    case 'ServerAway':
      return {
        status: 'True',
        reason: 'ServerAway',
        message: 'No replica is added, because the database or a broker is away or has just returned.',
      };
    default:
      return describeFollowing(finding);
  }
}

function describeFollowing({ plan, readings }: Extract<Finding, { state: 'scaled' }>): StatusPart['condition'] {
  const atMaximum = { reason: 'AtMaximum', message: 'The signals want more than maxReplicas.' };
  const notes = [...(plan.reason === 'AtMaximum' ? [atMaximum] : []), ...describeBackoffs(plan, readings)];
  return {
    status: 'True',
    reason: notes[0]?.reason ?? 'FollowsSignals',
    message: joinMessages(notes) ?? 'The signals decide on the size.',
  };
}

function describeSize({
  plan,
  readings,
  deployment,
}: Extract<Finding, { state: 'scaled' }>): Omit<StatusPart, 'condition'> {
  const labels = Object.entries(deployment.spec.selector.matchLabels ?? {});
  return {
    replicas: deployment.status?.replicas ?? 0,
    desiredReplicas: plan.replicas,
    selector: labels.map(([name, value]) => `${name}=${value}`).join(','),
    signals: readings.map((each) => ({
      name: each.signal,
      ...each.memory,
      ...(each.state === 'read' && { value: whole(each.value), replicas: whole(each.replicas) }),
      ...(each.state === 'read' &&
        each.handledPerSecond !== undefined && { handledPerSecond: Number(each.handledPerSecond.toPrecision(3)) }),
    })),
  };
}

/** Rounds and clamps a value to an integer that the CRD's schema accepts. */
function whole(value: number): number {
  return Math.round(Math.max(Number.MIN_SAFE_INTEGER, Math.min(value, Number.MAX_SAFE_INTEGER)));
}
