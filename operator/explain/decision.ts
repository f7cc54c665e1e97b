import { describeBackoffs, joinMessages } from '../damping/describe-backoffs.ts';
import type { Plan } from '../plan/plan.ts';
import type { Finding } from '../reconcile/scaling-status.ts';
import type { ResilientServiceSpec } from '../resource/resilient-service.ts';
import { formatColumns, formatFields } from './columns.ts';

/** The leader's latest scaling decision for a Deployment, with the signal readings that led to it. */
export interface Decision {
  spec: ResilientServiceSpec;
  finding: Finding;
  /** Time of the decision: in epoch milliseconds, and on the monotonic clock that `plan` uses. */
  at: { now: number; elapsed: number };
}

const WHY: Record<Plan['reason'], string> = {
  Pinned: 'spec.replicas pins the Deployment at this size',
  Scaled: 'the signals ask for this size',
  Enough: 'the signals ask for this size',
  WaitsToScaleDown: 'fewer replicas would be enough, but scaleDownAfterSeconds has not passed yet',
  WaitsLonger: 'fewer replicas would be enough, but the longer wait of damping has not passed yet',
  HeldBack: 'a signal asks for more, but damping holds the scale-up back',
  ServerAway: 'a signal asks for more, but a server is away or has just returned',
  AtMaximum: 'the signals want more than maxReplicas',
  SignalUnreadable: 'a signal cannot be read, so the Deployment is not scaled down',
};

/**
 * Formats a scaling decision as text for a terminal.
 * @param now epoch milliseconds
 */
export function describeDecision({ spec, finding, at }: Decision, now: number): string {
  const about = { deployment: spec.deployment, decided: `${((now - at.now) / 1_000).toFixed(1)} s ago` };
  if (finding.state === 'left-alone')
    return formatFields({ ...about, result: 'left alone', why: finding.obstacle.message });
  const { from, plan, readings } = finding;
  const rows = readings.map((each) =>
    each.state === 'read'
      ? [each.signal, String(Number(each.value.toPrecision(6))), each.handles, String(each.replicas)]
      : [each.signal, 'unreadable', '', 'no fewer'],
  );
  const problems = readings.flatMap((each) => (each.state === 'unreadable' ? [`${each.signal}: ${each.problem}`] : []));
  const shrinksAt = plan.shrinksAt === undefined ? undefined : at.now + plan.shrinksAt - at.elapsed;
  const fields = formatFields({
    ...about,
    bounds: `${spec.minReplicas} to ${spec.maxReplicas} replicas`,
    result: from === plan.replicas ? `stays at ${from}` : `from ${from} to ${plan.replicas}`,
    why: WHY[plan.reason],
    until: shrinksAt === undefined ? undefined : new Date(shrinksAt).toISOString(),
    learnt: joinMessages(describeBackoffs(plan, readings)),
    problem: problems.length > 0 ? problems.join('; ') : undefined,
  });
  return `${formatColumns(rows, ['SIGNAL', 'READ', 'A REPLICA HANDLES', 'WANTS'])}\n\n${fields}`;
}
