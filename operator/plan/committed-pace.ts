import { beginPace, observeArrivals, observeHandling, SPAN_MS, type Pace, type Position } from './pace.ts';

/**
 * The pace of a consumer group. Its members commit now and then what they have handled since: each 250 ms to 1 s, or each 5 s as many
 * clients do, and each at its own time. So what they did is counted from a commit until a partition is committed once more:
 * by then, every member has had its turn.
 */
export interface CommittedPace {
  pace: Pace;
  /** Of each partition, as last read. */
  offsets: readonly number[];
  /** The commit at which the present span began, and the partitions that were committed then or since. */
  span: { from: Position; partitions: ReadonlySet<number> } | undefined;
}

/** @param known what a replica could do when it was watched before */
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
