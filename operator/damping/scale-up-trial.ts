import type { DampingSpec } from '../resource/damping.ts';
import { rateBetween, type Count } from './throughput.ts';

/** The course of the last scale-up that one signal asked for. Times are milliseconds on a monotonic clock. */
export type Trial =
  | { state: 'none' }
  /** No new pod is ready yet. `needed` turns false once the `from` old pods have coped alone. */
  | { state: 'starting'; from: number; since: number; needed: boolean }
  /** New pods work. `before` is the throughput without them; `measured` begins when there are enough of them to tell. */
  | { state: 'working'; from: number; since: number; before: number; measured?: Count & { backlog: number } }
  /** The demand was gone before a new pod was ready. The next scale-up waits until demand has lasted `delayMs`. */
  | { state: 'needless'; delayMs: number; until: number; wantedSince?: number }
  /** `to` pods handled no more than `from` had, while they fell behind. The signal adds no further pod. */
  | { state: 'futile'; from: number; to: number; before: number; after: number; until: number };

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
}

/** A growth by a smaller factor is not judged, since its effect would be lost in the noise of the throughput. */
const NOTICEABLE = 1.5;
/** New pods have helped if throughput rose by more than this factor. */
const HELPED = 1.1;
/** Pods with less than this much work waiting keep up. Their throughput is that of the arrivals, so it cannot rise. */
const BEHIND_SECONDS = 15;

type In<State extends Trial['state']> = Extract<Trial, { state: State }>;

/** Follows a scale-up until it is known whether it helped, and ends the lesson from one that did not. */
export function followTrial(trial: Trial, sample: Sample, spec: DampingSpec): Trial {
  switch (trial.state) {
    case 'none':
      return trial;
    case 'starting':
      return followStart(trial, sample, spec);
    case 'working':
      return followWork(trial, sample, spec);
    case 'needless':
      return followDemand(trial, sample, spec);
    case 'futile':
      // If throughput has risen by itself, then whatever held the pods back is gone.
      return sample.at >= trial.until || (sample.rate ?? 0) > trial.after * NOTICEABLE ? NO_TRIAL : trial;
  }
}

/** Returns the most replicas that a signal may ask for now. */
export function ceilingOf(trial: Trial, current: number): number {
  if (trial.state === 'futile') return Math.max(trial.from, current);
  return trial.state === 'needless' ? Math.max(current, 1) : Infinity;
}

function followStart(trial: In<'starting'>, sample: Sample, spec: DampingSpec): Trial {
  const { from, since } = trial;
  const { at, current, ready, wanted, rate } = sample;
  const needed = trial.needed && wanted > from;
  if (ready <= from && current > from) return { ...trial, needed };
  if (!needed) {
    const delayMs = Math.min(at - since, spec.judgeAfterSeconds * 1_000);
    return { state: 'needless', delayMs, until: at + spec.rememberSeconds * 1_000 };
  }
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
  if (!fallsBehind || after < 0 || after > before * HELPED) return NO_TRIAL;
  return { state: 'futile', from, to: sample.ready, before, after, until: sample.at + rememberSeconds * 1_000 };
}

/** Each further peak that passes by itself renews the lesson. A peak that lasts ends it. */
function followDemand(trial: In<'needless'>, { at, current, wanted }: Sample, spec: DampingSpec): Trial {
  const { delayMs, until, wantedSince } = trial;
  if (at >= until) return NO_TRIAL;
  if (wanted <= current)
    return { state: 'needless', delayMs, until: wantedSince === undefined ? until : at + spec.rememberSeconds * 1_000 };
  return at - (wantedSince ?? at) >= delayMs ? NO_TRIAL : { ...trial, wantedSince: wantedSince ?? at };
}
