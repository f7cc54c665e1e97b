import type { CallWindow } from './call-meter.ts';

/** An estimate, from the calls so far, of how many calls the server can handle at a time. */
export type LimitEstimate = {
  limit: number;
  /** The mean latency while the server has no queue; undefined until it has been measured. */
  unloadedMs: number | undefined;
} & (
  | { status: 'steady'; /** Windows with a queue since `unloadedMs` was measured. */ age: number }
  /** The limit is lowered for a moment, so that the server's queue empties and its unloaded latency can be measured. */
  | { status: 'measuring'; before: CallWindow; lastMs: number }
);
type Steady = Extract<LimitEstimate, { status: 'steady' }>;
type Measuring = Extract<LimitEstimate, { status: 'measuring' }>;

/**
 * The limit is this many times the server's estimated concurrency, since a short queue there keeps all its workers
 * busy.
 */
const TOLERANCE = 1.8;
const MEASURE_EVERY = 100;

export function firstEstimate(limit: number): LimitEstimate {
  return { status: 'steady', limit, unloadedMs: undefined, age: MEASURE_EVERY };
}

export function adjust(estimate: LimitEstimate, window: CallWindow): LimitEstimate {
  return estimate.status === 'measuring' ? whileMeasuring(estimate, window) : whileSteady(estimate, window);
}

function whileSteady(estimate: Steady, window: CallWindow): LimitEstimate {
  const { limit, unloadedMs = window.meanMs, age } = estimate;
  if (window.refused === 'none') return { ...estimate, unloadedMs: (unloadedMs + window.meanMs) / 2 };
  const wanted = limitFor(window, unloadedMs);
  if (window.refused === 'some') return { ...estimate, unloadedMs, limit: Math.max(limit, wanted) };
  const queued = window.meanMs > 1.2 * unloadedMs;
  if (estimate.unloadedMs !== undefined && (!queued || age < MEASURE_EVERY))
    return { ...estimate, limit: wanted, age: queued ? age + 1 : age };
  const fewer = Math.max(1, Math.min(limit, wanted) / 2);
  return { status: 'measuring', limit: fewer, unloadedMs: estimate.unloadedMs, before: window, lastMs: window.meanMs };
}

function whileMeasuring(estimate: Measuring, { meanMs, refused }: CallWindow): LimitEstimate {
  const { limit, before, lastMs, unloadedMs: known = 0 } = estimate;
  // Latency fell a lot with fewer calls, so the server may still have a queue.
  if (refused === 'most' && meanMs > 1.25 * known && meanMs < 0.7 * lastMs && limit > 1)
    return { ...estimate, limit: Math.max(1, limit / 2), lastMs: meanMs };
  const measured = Math.min(meanMs, lastMs);
  const unloadedMs = known ? (known + measured) / 2 : measured;
  return { status: 'steady', limit: limitFor(before, unloadedMs), unloadedMs, age: 0 };
}

/** Computes the limit by Little's law: the calls in flight are throughput times latency. */
function limitFor({ perMs }: CallWindow, unloadedMs: number): number {
  return Math.max(1, TOLERANCE * perMs * unloadedMs);
}
