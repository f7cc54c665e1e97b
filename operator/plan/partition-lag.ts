import type { ReadableRange, RecordCount } from '@tradewind/log/kafka/group-inspector.ts';
import type { GroupLag } from '@tradewind/log/port.ts';

/** The offsets of a partition, and the consumer group's committed offset in it. */
export interface PartitionOffsets extends GroupLag, ReadableRange {}

/** The observed lag of one partition. Times are milliseconds on a monotonic clock. */
export interface PartitionLag {
  offsets: PartitionOffsets;
  /** When the group was last seen to commit in the partition. */
  committedAt: number;
  /**
   * Since when the partition has been assigned to a live member, with no change to its committed offset or end offset.
   */
  unchangedSince: number | undefined;
  /** The greatest offset that is known to be no transaction marker. */
  lastRecord: number;
  /** The offsets from the committed offset up to this one are presumed to be transaction markers. */
  markersUntil: number | undefined;
  /** The number of real records, without transaction markers, that were found by fetching from the committed offset. */
  counted: (RecordCount & { at: number }) | undefined;
}

/**
 * The most offsets at a partition's end that are presumed to be transaction markers. Each concurrent transaction leaves
 * one.
 */
export const MOST_MARKERS = 10;
/** A count of records expires after this time, because retention and compaction may remove them. */
const COUNT_LASTS_MS = 30_000;
/** A long backlog is not fetched for counting if the group has committed within this time: it is being worked off. */
const ACTIVE_WITHIN_MS = 5_000;

export function beginPartition(offsets: PartitionOffsets): PartitionLag {
  return {
    offsets,
    committedAt: -Infinity,
    unchangedSince: undefined,
    lastRecord: -1,
    markersUntil: undefined,
    counted: undefined,
  };
}

/** Updates the observed lag of a partition with its latest offsets. */
export function observePartition(
  before: PartitionLag,
  offsets: PartitionOffsets,
  { now, isAssigned }: { now: number; isAssigned: boolean },
): PartitionLag {
  const last = before.offsets;
  // A partition shrinks only if its topic was created anew, or lost records.
  if (offsets.next < last.next) return beginPartition(offsets);
  const hasGrown = offsets.next > last.next;
  // A transaction marker can only follow an open transaction. If none was open, the first new offset is a record.
  const lastRecord = hasGrown && last.stable === last.next ? last.next : before.lastRecord;
  if (offsets.committed !== last.committed) return { ...beginPartition(offsets), lastRecord, committedAt: now };
  const unchangedSince = isAssigned && !hasGrown ? (before.unchangedSince ?? now) : undefined;
  return { ...before, offsets, lastRecord, unchangedSince, counted: stillValid(before.counted, now) };
}

function stillValid(counted: PartitionLag['counted'], now: number): PartitionLag['counted'] {
  return counted && now - counted.at < COUNT_LASTS_MS ? counted : undefined;
}

/**
 * Returns the unread offsets that have neither been counted by fetching, nor been presumed to be transaction markers.
 */
export function unknownRange({ offsets, markersUntil, counted }: PartitionLag): { from: number; to: number } {
  const { committed, first, stable, next } = offsets;
  // A group that has committed past the last stable offset reads uncommitted records, so its lag runs to the log's end.
  const to = committed > stable ? next : Math.min(stable, next);
  return { from: Math.min(to, Math.max(committed, first, counted?.to ?? markersUntil ?? 0)), to };
}

export function waitingRecords(partition: PartitionLag): number {
  const { from, to } = unknownRange(partition);
  return (partition.counted?.records ?? 0) + to - from;
}

/**
 * Whether fetching from the partition could show that fewer records wait than its offsets say, and is worth the cost.
 */
export function isWorthCounting(partition: PartitionLag, now: number): boolean {
  const { offsets, counted, committedAt } = partition;
  const { from, to } = unknownRange({ ...partition, markersUntil: undefined });
  if (from === to || offsets.committed > offsets.stable || (counted?.records ?? 0) > 0) return false;
  return to - from <= MOST_MARKERS || now - committedAt >= ACTIVE_WITHIN_MS;
}

interface Presumption {
  now: number;
  /** How long a live member must have left offsets unread before they are presumed to be markers. */
  patienceMs: number;
  /** Whether an open transaction was seen in the topic. */
  isTransactional: boolean;
}

/**
 * Presumes transaction markers in a topic that cannot be read. Without the right to read, a marker looks like a record.
 * The last offset of a partition is presumed to be a marker if a live member leaves it unread for long, and nothing
 * shows it to be a record. In a topic with transactions, so are the last few.
 */
export function presumeMarkers(
  partition: PartitionLag,
  { now, patienceMs, isTransactional }: Presumption,
): PartitionLag {
  const { offsets, unchangedSince = now, lastRecord } = partition;
  const { from, to } = unknownRange(partition);
  const couldBeMarkers =
    from < to && to - from <= (isTransactional ? MOST_MARKERS : 1) && lastRecord < from && offsets.stable === to;
  return couldBeMarkers && now - unchangedSince >= patienceMs ? { ...partition, markersUntil: to } : partition;
}
