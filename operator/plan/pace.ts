/** Positions of a consumer group, summed over its partitions, at a time. */
export interface Position {
  /** Milliseconds by a monotonic clock. */
  at: number;
  /** Records that were written. */
  written: number;
  /** Records that were handled. */
  handled: number;
  /** Replicas that were ready to handle them. */
  replicas: number;
  partitions: number;
}

/** How fast records come, and how many one replica handles a second. */
export interface Pace {
  last: Position;
  arriving: number;
  /** What it can do, once it has been seen with enough to do. */
  perReplica: number | undefined;
  /** The most that it was seen to do: it can do that at least. */
  atLeast: number;
}

/** Shorter spans say little. */
export const SPAN_MS = 1_000;
/** Weight of a new second for the rate of arrival. */
const NEW = 0.3;
/**
 * How fast a replica's best rate is forgotten, each second. The best counts, not the mean: a replica without records, or whose
 * group is being rebalanced, is not slow.
 */
const FORGOTTEN = 0.01;
/** A longer span weighs no more: it may have been an outage. */
const LONGEST_SPAN_SECONDS = 10;

/** Who was only looked at. @param known what a replica could do when it was watched before */
export function beginPace(now: Position, known?: number): Pace {
  return { last: now, arriving: 0, perReplica: known, atLeast: known ?? 0 };
}

/** How fast records come, from the last position to this one. */
export function observeArrivals(pace: Pace, now: Position): Pace {
  const { last, arriving } = pace;
  if (now.at - last.at < SPAN_MS) return pace;
  // A partition that the group begins with brings its whole past along.
  if (now.partitions !== last.partitions) return { ...pace, last: now };
  const seconds = (now.at - last.at) / 1_000;
  const rate = Math.max(0, now.written - last.written) / seconds;
  return { ...pace, last: now, arriving: arriving + (rate - arriving) * weightOf(NEW, seconds) };
}

/** What replicas did between two positions, each of which was taken when they had just told what they had handled. */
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
 * Only who begins with more work than he does shows how fast he is. That something waits at the end shows nothing: a group that
 * keeps up has always some records in its hands. And who has just begun has done little yet: his first span does not count.
 */
function bestRate({ perReplica: best, atLeast }: Pace, rate: number, seconds: number): number | undefined {
  if (rate === 0) return best;
  if (best === undefined) return atLeast > 0 ? Math.max(rate, atLeast) : undefined;
  return Math.max(rate, best + (rate - best) * weightOf(FORGOTTEN, Math.min(seconds, LONGEST_SPAN_SECONDS)));
}

/** Of a span, by that of a second. */
function weightOf(weight: number, seconds: number): number {
  return 1 - (1 - weight) ** seconds;
}
