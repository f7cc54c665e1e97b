import { plan, type Observed, type Plan, type Reading, type WorkReading } from '../plan/plan.ts';
import type { DampingSpec } from '../resource/damping.ts';
import { learnWait, USUAL_WAIT, type ScaleDownWait } from './scale-down-wait.ts';
import { ceilingOf, followTrial, NO_TRIAL, type Trial } from './scale-up-trial.ts';
import { addCount, recentRate, type Count } from './throughput.ts';

/** The delays and limits that follow from earlier changes to one Deployment's size that did no good. */
export interface Backoffs {
  scaleDown: ScaleDownWait;
  /** One entry for each signal, in the order of the readings. */
  signals: readonly SignalBackoff[];
}

interface SignalBackoff {
  trial: Trial;
  counts: readonly Count[];
  isQuick: boolean;
}

/** A replica that has handled this many items a second does not work on long jobs. */
const QUICK_PER_SECOND = 0.5;

export const NO_BACKOFFS: Backoffs = { scaleDown: USUAL_WAIT, signals: [] };

interface DampedObserved extends Observed {
  /** Without it, nothing is learnt, and the result is that of `plan`. */
  damping: DampingSpec | undefined;
  /** The Deployment's ready replicas. */
  ready: number;
  /** The `backoffs` of the last plan that was carried out. */
  backoffs: Backoffs;
}

export interface DampedPlan extends Plan {
  backoffs: Backoffs;
  /** The wait before a scale-down, if an undone scale-down has made it longer than `scaleDownAfterSeconds`. */
  longerWaitMs?: number;
}

/**
 * Decides the size of a Deployment as `plan` does, but repeats no change that did no good. It never scales further or
 * sooner than `plan` would.
 * @param now milliseconds by a monotonic clock
 */
export function dampedPlan(observed: DampedObserved, now: number): DampedPlan {
  const { bounds, current, readings, damping, backoffs } = observed;
  if (!damping || bounds.replicas !== undefined) return { ...plan(observed, now), backoffs: NO_BACKOFFS };
  const signals = readings.map((reading, index) => {
    const known = backoffs.signals[index] ?? { trial: NO_TRIAL, counts: [], isQuick: false };
    const backoff = reading.state === 'read' ? follow(known, reading, { ...observed, damping }, now) : known;
    return {
      backoff,
      allowed: current < bounds.maxReplicas ? limit(reading, ceilingOf(backoff.trial, current)) : reading,
    };
  });
  const allowed = signals.map((each) => each.allowed);
  const longestWaitMs = damping.maxScaleDownAfterSeconds * 1_000;
  const usualMs = bounds.scaleDownAfterSeconds * 1_000;
  const waitMs = Math.max(usualMs, Math.min(backoffs.scaleDown.longerMs ?? 0, longestWaitMs));
  const planned = plan(
    { ...observed, readings: allowed, bounds: { ...bounds, scaleDownAfterSeconds: waitMs / 1_000 } },
    now,
  );
  const isLimited = allowed.some((each, index) => each !== readings[index]);
  // Only a signal's own scale-up is put on trial, and not one from zero, which no other pod could have made needless.
  const grows = planned.replicas > current && current >= Math.max(bounds.minReplicas, 1) && damping.rememberSeconds > 0;
  return {
    ...planned,
    reason: dampedReason(planned.reason, { isLimited, waitsLonger: waitMs > usualMs }),
    ...(waitMs > usualMs && { longerWaitMs: waitMs }),
    backoffs: {
      scaleDown: learnWait(
        backoffs.scaleDown,
        { from: current, to: planned.replicas, waitMs, usualMs, longestWaitMs },
        now,
      ),
      signals: signals.map((each) => (grows ? putOnTrial(each.backoff, each.allowed, current, now) : each.backoff)),
    },
  };
}

function dampedReason(reason: Plan['reason'], by: { isLimited: boolean; waitsLonger: boolean }): Plan['reason'] {
  if (reason === 'Enough' && by.isLimited) return 'HeldBack';
  return reason === 'WaitsToScaleDown' && by.waitsLonger ? 'WaitsLonger' : reason;
}

function follow(
  known: SignalBackoff,
  { replicas, needed: wanted = replicas, value: backlog, handled }: WorkReading,
  { current, ready, damping }: { current: number; ready: number; damping: DampingSpec },
  at: number,
): SignalBackoff {
  const counts = handled === undefined ? [] : addCount(known.counts, { at, handled });
  const rate = recentRate(counts);
  const isQuick = known.isQuick || (rate ?? 0) >= QUICK_PER_SECOND * Math.max(ready, 1);
  const sample = { at, current, ready, wanted, backlog, handled, rate, isQuick };
  return { counts, isQuick, trial: followTrial(known.trial, sample, damping) };
}

function limit(reading: Reading, ceiling: number): Reading {
  return reading.state === 'read' && reading.replicas > ceiling ? { ...reading, replicas: ceiling } : reading;
}

/** Begins a trial if this signal asked for the scale-up. Further steps of a scale-up belong to the trial of the first. */
function putOnTrial(backoff: SignalBackoff, reading: Reading, from: number, since: number): SignalBackoff {
  if (backoff.trial.state !== 'none' || reading.state !== 'read' || reading.replicas <= from) return backoff;
  return { ...backoff, trial: { state: 'starting', from, since, wantedAt: since, hasCoped: false } };
}
