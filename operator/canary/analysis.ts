import type { CanarySpec } from '../resource/canary.ts';
import type { Counts } from './counts.ts';

export interface Sides<Value> {
  canary: Value;
  stable: Value;
}

/** What the canary and the stable pods have done since the analysis began. */
export interface Evidence {
  counts: Sides<Counts>;
  /** The part of these counts from the second half of the analysis on, when the canary has warmed up. */
  recent: Sides<Counts>;
  /** How long the canary has been seen ready. */
  readyForMs: number;
  /** Why the canary is of no use, if it crashes or does not start. */
  breakdown?: string | undefined;
  /** Why the latest reading of a pod's metrics has failed. */
  problem?: string | undefined;
}

/** The outcome of an analysis so far, in the words of Argo Rollouts. */
export type Verdict =
  | { phase: 'Running' }
  | { phase: 'Inconclusive'; because: string }
  | { phase: 'Successful'; because: string }
  | { phase: 'Failed'; because: string };

/** So many of so many went wrong. */
export interface Share {
  bad: number;
  of: number;
}

export interface Comparison extends Sides<Share> {
  metric: 'errors' | 'failed commands' | 'failed events' | 'dead letters' | 'parked events' | 'latency';
  /** What is counted, such as `requests failed`. */
  what: string;
}

/** The canary is worse if its share is this many times that of the stable pods, and chance hardly explains it. */
const WORSE_BY = 2;
const HARDLY_CHANCE = 0.005;
/** A share that may be worse delays the promotion until more samples decide, unless it is smaller than this. */
const LEAST_DOUBTFUL_SHARE = 0.005;
/** A request is slow if it takes `WORSE_BY` times as long as nine in ten of the stable pods' requests do, and this long. */
const LEAST_SLOW_SECONDS = 0.1;
const USUAL_SHARE = 0.9;
/** If the stable pods handle this many commands or events, the canary is expected to handle some. */
const PLENTY = 30;

/** Decides whether the canary has failed, has passed, or needs more time. */
export function analyze(evidence: Evidence, spec: CanarySpec): Verdict {
  const { readyForMs, breakdown, problem } = evidence;
  if (breakdown !== undefined) return { phase: 'Failed', because: breakdown };
  const isOver = readyForMs >= spec.analysisSeconds * 1_000;
  const compared = compare(evidence).filter(({ metric }) => isOver || metric !== 'latency');
  const worse = compared.find(isWorse);
  if (worse) return { phase: 'Failed', because: describe(worse) };
  if (problem !== undefined) return { phase: 'Inconclusive', because: problem };
  return isOver ? conclude(evidence, spec) : { phase: 'Running' };
}

/** Decides whether a canary that has not failed in its time has shown enough. */
function conclude(evidence: Evidence, spec: CanarySpec): Verdict {
  const { counts } = evidence;
  const stalled = findStalled(evidence);
  if (stalled) return { phase: 'Inconclusive', because: `it handles no ${stalled}, though the stable pods do` };
  const { requests, commands, events } = counts.canary;
  if (requests + commands + events < spec.minSamples)
    return {
      phase: 'Inconclusive',
      because: `it has handled fewer than ${spec.minSamples} requests, commands and events`,
    };
  const doubtful = compare(evidence).find(isDoubtful);
  if (doubtful) return { phase: 'Inconclusive', because: `more ${doubtful.what} in it, but chance may explain that` };
  return {
    phase: 'Successful',
    because: `${requests} requests, ${commands} commands and ${events} events went no worse in it`,
  };
}

/** Finds a kind of work of which the canary gets some, and ends none, as when a handler hangs. */
function findStalled({ counts, recent: { canary, stable } }: Evidence): string | undefined {
  const kinds = counts.canary.partitions > 0 ? (['commands', 'events'] as const) : (['commands'] as const);
  return kinds.find((kind) => canary[kind] === 0 && stable[kind] >= PLENTY);
}

/** Lists the shares by which the two sides are compared. */
export function compare({ counts, recent }: Pick<Evidence, 'counts' | 'recent'>): Comparison[] {
  const both = (share: (counts: Counts) => Share, of = counts) => ({
    canary: share(of.canary),
    stable: share(of.stable),
  });
  const bound = findSlowBound(recent.stable);
  const slow = ({ within }: Counts) => {
    const of = within.get(Infinity) ?? 0;
    return { bad: of - (within.get(bound) ?? of), of };
  };
  return [
    {
      metric: 'parked events',
      what: 'events were parked',
      ...both((each) => ({ bad: each.parked, of: Math.max(each.parked, each.events) })),
    },
    {
      metric: 'dead letters',
      what: 'commands were given up',
      ...both((each) => ({ bad: each.deadLetters, of: each.commands })),
    },
    {
      metric: 'failed commands',
      what: 'commands failed',
      ...both((each) => ({ bad: each.failedCommands, of: each.commands })),
    },
    {
      metric: 'failed events',
      what: 'events failed',
      ...both((each) => ({ bad: each.failedEvents, of: each.events })),
    },
    { metric: 'errors', what: 'requests failed', ...both((each) => ({ bad: each.failedRequests, of: each.requests })) },
    { metric: 'latency', what: `requests took over ${bound} s`, ...both(slow, recent) },
  ];
}

export function ratioOf({ bad, of }: Share): number {
  return of === 0 ? 0 : bad / of;
}

function findSlowBound({ within }: Counts): number {
  const bounds = [...within.keys()].sort((a, b) => a - b);
  const all = within.get(Infinity) ?? 0;
  const usual = bounds.find((bound) => (within.get(bound) ?? 0) >= USUAL_SHARE * all) ?? Infinity;
  return bounds.find((bound) => bound >= Math.max(LEAST_SLOW_SECONDS, WORSE_BY * usual)) ?? Infinity;
}

function isWorse(comparison: Comparison): boolean {
  const { metric, canary, stable } = comparison;
  // A healthy service has none of these, so the first is enough.
  if ((metric === 'parked events' || metric === 'dead letters') && stable.bad === 0) return canary.bad > 0;
  return seemsWorse(comparison) && chanceOf(comparison) < HARDLY_CHANCE;
}

function isDoubtful(comparison: Comparison): boolean {
  return seemsWorse(comparison) && ratioOf(comparison.canary) >= LEAST_DOUBTFUL_SHARE;
}

function seemsWorse({ metric, canary, stable }: Comparison): boolean {
  const usual = metric === 'latency' ? 1 - USUAL_SHARE : 0;
  return ratioOf(canary) > Math.max(usual, WORSE_BY * ratioOf(stable));
}

/**
 * Returns the probability that the canary gets at least as many of all failures as it did, if both sides are equally good.
 * That is the tail of a binomial distribution, summed in logarithms so that large counts do not underflow.
 */
function chanceOf({ canary, stable }: Sides<Share>): number {
  if (stable.of === 0) return 1;
  const [all, share] = [canary.bad + stable.bad, canary.of / (canary.of + stable.of)];
  let [logTerm, sum] = [all * Math.log(share), 0];
  for (let got = all; got >= canary.bad; got -= 1) {
    sum += Math.exp(logTerm);
    logTerm += Math.log((got / (all - got + 1)) * ((1 - share) / share));
  }
  return sum;
}

function describe({ what, canary, stable }: Comparison): string {
  return `${canary.bad} of ${canary.of} ${what} in it, and ${stable.bad} of ${stable.of} in the stable pods`;
}
