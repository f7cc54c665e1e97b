import type { DampingSpec } from '../resource/damping.ts';
import { addDemand, type Demand } from './demand.ts';
import { rateBetween, type Count } from './throughput.ts';

/** The course of the last scale-up that one signal asked for. Times are milliseconds on a monotonic clock. */
export type Trial =
  | { state: 'none' }
  /** No new pod is ready yet. `hasCoped` turns true once the `from` old pods have been enough for a while. */
  | { state: 'starting'; from: number; since: number; wantedAt: number; hasCoped: boolean }
  /** New pods work. `before` is the throughput without them; `measured` begins when there are enough of them to tell. */
  | { state: 'working'; from: number; since: number; before: number; measured?: Count & { backlog: number } }
  /** `to` pods handled no more than `from` had, while they fell behind. The signal adds no further pod. */
  | { state: 'futile'; from: number; to: number; before: number; after: number; until: number }
  /** The last scale-up was needless, or futile for a backlog that is gone now. The next waits for `delayMs` of demand. */
  | { state: 'cautious'; because: 'needless' | 'futile'; delayMs: number; until: number; demand: Demand };

export const NO_TRIAL: Trial = { state: 'none' };

/** One reading of a signal, with the state of its Deployment. */
export interface Sample {
  at: number;
  /** The Deployment's `spec.replicas`. */
  current: number;
  ready: number;
  /** The replicas that the signal asks for. */
  wanted: number;
  backlog: number;
  /** The total handled so far, and the recent throughput per second. Not every signal knows them. */
  handled: number | undefined;
  rate: number | undefined;
  /** Whether a replica was ever seen to finish its items within seconds. Long jobs show no throughput in a short trial. */
  isQuick: boolean;
}

/** A growth by a smaller factor is not judged, since its effect would be lost in the noise of the throughput. */
const NOTICEABLE = 1.5;
/** New pods have helped if throughput rose by more than this factor. */
const HELPED = 1.1;
/** Pods with less than this much work waiting keep up. Their throughput is that of the arrivals, so it cannot rise. */
const BEHIND_SECONDS = 15;
/** The old pods have coped if they were enough for this long. It is longer than the 5 s between two commits of many consumers. */
const COPED_MS = 6_000;

type In<State extends Trial['state']> = Extract<Trial, { state: State }>;

/** Follows a scale-up until it is known whether it helped, and ends the backoff from one that did not. */
export function followTrial(trial: Trial, sample: Sample, spec: DampingSpec): Trial {
  switch (trial.state) {
    case 'none':
      return trial;
    case 'starting':
      return followStart(trial, sample, spec);
    case 'working':
      return followWork(trial, sample, spec);
    case 'futile':
      return followLimit(trial, sample, spec);
    case 'cautious':
      return followDemand(trial, sample, spec);
  }
}

/** Returns the most replicas that a signal may ask for now. */
export function ceilingOf({ state }: Trial, current: number): number {
  return state === 'futile' || state === 'cautious' ? Math.max(current, 1) : Infinity;
}

function followStart(trial: In<'starting'>, sample: Sample, spec: DampingSpec): Trial {
  const { from, since } = trial;
  const { at, current, ready, wanted, rate } = sample;
  const wantedAt = wanted > from ? at : trial.wantedAt;
  const hasCoped = trial.hasCoped || at - wantedAt >= COPED_MS;
  if (ready <= from && current > from) return { ...trial, wantedAt, hasCoped };
  if (hasCoped && wanted <= from) return beCautious('needless', at - since, at, spec);
  return rate === undefined ? NO_TRIAL : { state: 'working', from, since: at, before: rate };
}

function followWork(trial: In<'working'>, sample: Sample, spec: DampingSpec): Trial {
  const { from, since, measured } = trial;
  const { at, ready, wanted, backlog, handled } = sample;
  if (wanted <= from || handled === undefined) return NO_TRIAL;
  if (measured)
    return at - measured.at < spec.judgeAfterSeconds * 1_000
      ? trial
      : judge(trial, measured, { ...sample, handled }, spec);
  if (ready >= from * NOTICEABLE) return { ...trial, measured: { at, handled, backlog } };
  return at - since < spec.judgeAfterSeconds * 1_000 ? trial : NO_TRIAL;
}

function judge(
  { from, before }: In<'working'>,
  measured: Count & { backlog: number },
  sample: Sample & Count,
  { rememberSeconds }: DampingSpec,
): Trial {
  const after = rateBetween(measured, sample);
  const fallsBehind = sample.backlog >= measured.backlog && sample.backlog > after * BEHIND_SECONDS;
  if (!sample.isQuick || !fallsBehind || after < 0 || after > before * HELPED) return NO_TRIAL;
  return { state: 'futile', from, to: sample.ready, before, after, until: sample.at + rememberSeconds * 1_000 };
}

function followLimit(trial: In<'futile'>, { at, wanted, rate = 0 }: Sample, spec: DampingSpec): Trial {
  // If throughput has risen by itself, then whatever held the pods back is gone.
  if (at >= trial.until || rate > trial.after * NOTICEABLE) return NO_TRIAL;
  return wanted <= trial.from ? beCautious('futile', Infinity, at, spec) : trial;
}

function beCautious(because: In<'cautious'>['because'], ms: number, at: number, spec: DampingSpec): Trial {
  const delayMs = Math.min(ms, spec.judgeAfterSeconds * 1_000);
  const until = at + spec.rememberSeconds * 1_000;
  return { state: 'cautious', because, delayMs, until, demand: { ms: 0, at, isUnmet: false } };
}

/** Each further peak renews the backoff, and enough demand ends it. */
function followDemand(trial: In<'cautious'>, { at, current, wanted }: Sample, spec: DampingSpec): Trial {
  const demand = addDemand(trial.demand, at, wanted > current);
  if (at >= trial.until || demand.ms >= trial.delayMs) return NO_TRIAL;
  return { ...trial, demand, until: demand.isUnmet ? at + spec.rememberSeconds * 1_000 : trial.until };
}
