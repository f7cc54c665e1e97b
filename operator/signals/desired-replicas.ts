import { replicasForDelay, replicasForRecords, usefulRate, type Backlog } from '../plan/lag.ts';
import type { Pace } from '../plan/pace.ts';
import type { WorkReading } from '../plan/plan.ts';
import { readDelay, type Goal } from '../resource/signals.ts';

/** Returns how many replicas a backlog needs to reach its goal. */
export function desiredReplicas(
  backlog: Backlog,
  pace: Pace,
  { goal: { perReplica, targetDelay = '' }, current }: { goal: Goal; current: number },
): Omit<WorkReading, 'signal' | 'state'> {
  const value = backlog.records;
  if (perReplica !== undefined)
    return { value, replicas: replicasForRecords(backlog, perReplica), handles: `${perReplica} at a time` };
  const rate = usefulRate(pace);
  return {
    value,
    replicas: replicasForDelay(backlog, pace, { targetMs: readDelay(targetDelay), current }),
    handledPerSecond: pace.perReplica,
    handles: rate === undefined ? 'not known yet' : `${Number(rate.toPrecision(3))} a second`,
  };
}
