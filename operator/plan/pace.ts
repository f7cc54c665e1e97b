/** A sample of a consumer group's offsets, summed over its partitions. */
export interface Position {
  /** Time of the sample, in milliseconds on a monotonic clock. */
  at: number;
  /** The total number of records produced so far. */
  written: number;
  /** The total number of records consumed so far. */
  handled: number;
  /** The number of ready replicas. */
  replicas: number;
  partitions: number;
}

/** The arrival rate of records and the throughput of one replica, both per second. */
export interface Pace {
  last: Position;
  arriving: number;
  /** The peak throughput of one replica; undefined until the replicas have been seen saturated. */
  perReplica: number | undefined;
  /** The highest throughput seen for one replica, which is a lower bound of its peak. */
  atLeast: number;
}

/** Shortest interval over which a rate is measured. Shorter ones are too noisy. */
export const SPAN_MS = 1_000;
/** Smoothing factor of the moving average of the arrival rate, per second. */
const NEW = 0.3;
/**
 * Decay per second of a replica's peak throughput. The peak counts, not the mean: a replica that is idle, or whose
 * group is rebalancing, is not slow.
 */
const FORGOTTEN = 0.01;
/** A longer interval gets no more weight than this many seconds, since it may have been an outage. */
const LONGEST_SPAN_SECONDS = 10;

/**
 * Starts measuring from a first sample.
 * @param known a replica's throughput from an earlier measurement
 */
export function beginPace(now: Position, known?: number): Pace {
  return { last: now, arriving: 0, perReplica: known, atLeast: known ?? 0 };
}

/** Updates the arrival rate with the records produced since the last sample. */
export function observeArrivals(pace: Pace, now: Position): Pace {
  const { last, arriving } = pace;
  if (now.at - last.at < SPAN_MS) return pace;
  // A new partition adds all its old records to the sum, so this interval says nothing about the arrival rate.
  if (now.partitions !== last.partitions) return { ...pace, last: now };
  const seconds = (now.at - last.at) / 1_000;
  const rate = Math.max(0, now.written - last.written) / seconds;
  return { ...pace, last: now, arriving: arriving + (rate - arriving) * weightOf(NEW, seconds) };
}

/** Updates a replica's throughput from two samples, each taken just after the consumers reported their progress. */
export function observeHandling(pace: Pace, from: Position, to: Position): Pace {
  if (to.partitions !== from.partitions) return pace;
  const seconds = (to.at - from.at) / 1_000;
  const handled = Math.max(0, to.handled - from.handled);
  const replicas = Math.max(from.replicas, to.replicas);
  const rate = replicas > 0 ? handled / seconds / replicas : 0;
  return {
    ...pace,
    perReplica: from.written - from.handled >= handled ? bestRate(pace, rate, seconds) : pace.perReplica,
    atLeast: Math.max(pace.atLeast, rate),
  };
}

/**
 * Updates a replica's peak throughput. It is called only for an interval that began with more backlog than was handled
 * in it, so that the replicas were saturated. A backlog at the end would not prove that, since a group that keeps up
 * always has records in flight. The first interval does not count, because the replica was still starting.
 */
function bestRate({ perReplica: best, atLeast }: Pace, rate: number, seconds: number): number | undefined {
  if (rate === 0) return best;
  if (best === undefined) return atLeast > 0 ? Math.max(rate, atLeast) : undefined;
  return Math.max(rate, best + (rate - best) * weightOf(FORGOTTEN, Math.min(seconds, LONGEST_SPAN_SECONDS)));
}

/** Converts a smoothing factor per second into the factor for an interval of `seconds`. */
function weightOf(weight: number, seconds: number): number {
  return 1 - (1 - weight) ** seconds;
}
