/** A replica's recent response time. */
export interface Latency {
  /** The mean of the latencies' logarithms, so that a single slow answer among twenty hardly counts. */
  log: number;
  answers: number;
  at: number;
}

export const unknownLatency: Latency = { log: 0, answers: 0, at: 0 };

const ANSWERS = 20;
/** A replica's latency counts as unknown until it has given this many answers. */
const FEW = 10;
/** Measurements of this age hardly count, so that a replica that gets few requests does not look slow for ever. */
const FORGET_MS = 60_000;
/** Replicas may differ in latency by this factor without losing weight, since requests differ too. */
const TOLERANCE = 3;
/**
 * How steeply a slow replica loses weight. One that is ten times slower gets under a hundredth of the requests, so it
 * does not set the 99th percentile.
 */
const STEEPNESS = 6;
const MIN_SPEED = 0.005;

export function observeLatency({ log, answers }: Latency, ms: number, now: number): Latency {
  const share = 1 / Math.min(answers + 1, ANSWERS);
  return { log: log + (Math.log(ms + 1) - log) * share, answers: answers + 1, at: now };
}

/** Records a request that was abandoned after `ms`. It counts only if `ms` exceeds the replica's usual latency. */
export function observeAtLeast(latency: Latency, ms: number, now: number): Latency {
  return Math.log(ms + 1) > latency.log ? observeLatency(latency, ms, now) : latency;
}

/** Returns a replica's typical latency in ms; undefined as long as there are too few answers. */
export function latencyMs({ log, answers }: Latency): number | undefined {
  return answers < FEW ? undefined : Math.exp(log) - 1;
}

/** Returns a factor for each replica's weight: 1, unless the replica is far slower than the median replica. */
export function speeds(latencies: readonly Latency[], now: number): number[] {
  if (areAlike(latencies)) return latencies.map(() => 1);
  const known = latencies.filter(({ answers }) => answers >= FEW).sort((one, other) => one.log - other.log);
  const typical = known[Math.floor((known.length - 1) / 2)];
  return latencies.map(({ log, answers, at }) => {
    if (!typical || answers < FEW) return 1;
    const slower = (log - typical.log) * Math.exp((at - now) / FORGET_MS);
    return Math.max(MIN_SPEED, Math.min(1, Math.exp(STEEPNESS * (Math.log(TOLERANCE) - slower))));
  });
}

/** A fast path for the usual case that all replicas have similar latencies, since this runs for each request. */
function areAlike(latencies: readonly Latency[]): boolean {
  let least = Infinity;
  let most = -Infinity;
  for (const { log, answers } of latencies) {
    if (answers < FEW) continue;
    least = Math.min(least, log);
    most = Math.max(most, log);
  }
  return most - least <= Math.log(TOLERANCE);
}
