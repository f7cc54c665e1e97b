import { beginPace, observeArrivals, observeHandling, SPAN_MS, type Pace, type Position } from './pace.ts';

/**
 * The measured throughput of a Kafka consumer group. Members commit at different times, every 250 ms to 5 s. So
 * throughput is measured from one commit until some partition is committed a second time: by then every member has
 * committed.
 */
export interface CommittedPace {
  pace: Pace;
  /** The committed offset of each partition, as last read. */
  offsets: readonly number[];
  /** The current measuring interval: the commit that began it, and the partitions that were committed since. */
  span: { from: Position; partitions: ReadonlySet<number> } | undefined;
}

/**
 * Updates a group's measured throughput with its latest committed offsets.
 * @param known a replica's throughput from an earlier measurement
 */
export function observeCommits(
  seen: CommittedPace | undefined,
  { offsets, ...now }: Position & Pick<CommittedPace, 'offsets'>,
  known?: number,
): CommittedPace {
  if (!seen) return { pace: beginPace(now, known), offsets, span: undefined };
  const { span } = seen;
  const pace = observeArrivals(seen.pace, now);
  const moved = [...offsets.keys()].filter((partition) => offsets[partition] !== seen.offsets[partition]);
  if (moved.length === 0) return { ...seen, pace };
  const next = { from: now, partitions: new Set(moved) };
  if (!span) return { pace, offsets, span: next };
  if (now.at - span.from.at >= SPAN_MS && moved.some((partition) => span.partitions.has(partition)))
    return { pace: observeHandling(pace, span.from, now), offsets, span: next };
  return { pace, offsets, span: { ...span, partitions: new Set([...span.partitions, ...moved]) } };
}
