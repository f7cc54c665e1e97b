import { hash } from 'node:crypto';
import type { LogRecord, PartitionEnds } from '@tradewind/log/port.ts';

/** How far a source has read one partition. A position that 0.6.0 has stored has only `next`. */
export interface SourcePosition {
  /** The next offset to read. */
  next?: number;
  /** The last record that was read. While the partition has this record, its offsets mean what they meant. */
  last?: { offset: number; digest: string };
  /** The latest timestamp of all records that were read. */
  latestAt?: number;
  topicId?: string | undefined;
}

/** What has happened to one partition since the source began. */
export interface SourceHistory {
  /** The offset at which the source began. */
  begin?: number;
  /** How often the partition has reused offsets. Only records up to the timestamp `plainUntil` keep their plain position. */
  reuse?: { times: number; plainUntil: number };
  /** The last occasion on which the source may have missed records. */
  gap?: { at: number; text: string };
}

export interface Progress {
  position: SourcePosition;
  history: SourceHistory;
}

/** A partition as the brokers have it now. */
export interface Observed extends PartitionEnds {
  topicId: string | undefined;
  /** What stands at the offset of the last record that was read. Retention and compaction leave nothing there. */
  last: 'same' | 'other' | 'absent';
  /** The first offset of the records that were fetched already, whose deletion loses nothing. */
  fetchedFrom?: number | undefined;
}

/** Compares a source's progress with its partition, and returns the progress from which no retained record is missed. */
export function reconcile({ position, history }: Progress, observed: Observed, now: number): Progress {
  const { partition, first, topicId, fetchedFrom = first } = observed;
  const { next = 0 } = position;
  const change = findChange(position, observed);
  if (change) return rewind({ position, history }, observed, change, now);
  const readable = Math.min(first, fetchedFrom);
  if (readable <= next) return { position: { ...position, next, topicId }, history };
  const text = `the offsets ${next} to ${readable - 1} of partition ${partition} were deleted before they were read`;
  return { position: { ...position, next: readable, topicId }, history: { ...history, gap: { at: now, text } } };
}

type Change = 'replaced' | 'truncated';

function findChange({ next = 0, topicId }: SourcePosition, observed: Observed): Change | undefined {
  const isBroken = observed.last === 'other' || next > observed.next;
  if (topicId === undefined || observed.topicId === undefined) return isBroken ? 'replaced' : undefined;
  // A copy that keeps offsets, as on a new cluster, has another id and the same records.
  if (topicId !== observed.topicId && observed.last !== 'same') return 'replaced';
  return isBroken ? 'truncated' : undefined;
}

function rewind({ position, history }: Progress, observed: Observed, change: Change, now: number): Progress {
  const { partition, first, topicId } = observed;
  const { begin = 0, reuse = { times: 0, plainUntil: position.latestAt ?? now } } = history;
  // The records that have survived a truncation keep their positions, so they have no second effect.
  const [next, plainUntil, what] =
    change === 'truncated'
      ? [Math.max(first, Math.min(begin, observed.next)), reuse.plainUntil, 'has lost its last records']
      : [first, -1, 'was created anew'];
  const text = `partition ${partition} ${what}, and is read again from offset ${next}`;
  return {
    position: { next, topicId },
    history: { begin: next, reuse: { times: reuse.times + 1, plainUntil }, gap: { at: now, text } },
  };
}

/** Returns the position after these records, which are all that lie before the offset `next`. */
export function advance(position: SourcePosition, records: LogRecord[], next: number): SourcePosition {
  const last = records.at(-1);
  if (!last) return { ...position, next };
  const latestAt = Math.max(position.latestAt ?? 0, ...records.map(({ at }) => at));
  return { ...position, next, latestAt, last: { offset: last.offset, digest: digestOf(last) } };
}

export function digestOf({ at, envelope }: LogRecord): string {
  return hash('sha256', JSON.stringify([at, envelope.data])).slice(0, 12);
}

/**
 * Renames a record whose offset an earlier record may have had. Otherwise the earlier record's receipt, or its entry in
 * the parking lot, would hide this one. The id depends only on the record, so it is the same after a restore.
 */
export function distinguish(record: LogRecord, { reuse }: SourceHistory): LogRecord {
  if (!reuse || record.at <= reuse.plainUntil) return record;
  const id = `${record.envelope.id}#${digestOf(record)}`;
  const key = record.key === record.envelope.id ? id : record.key;
  const envelope = { ...record.envelope, id, partitionkey: key };
  return { ...record, topic: `${record.topic}#${reuse.times + 1}`, key, envelope };
}

/** Whether a position is known to come from a topic with another id. */
export function hasOtherId(position: SourcePosition, topicId: string | undefined): boolean {
  return position.topicId !== undefined && topicId !== undefined && position.topicId !== topicId;
}

/** Counts the offsets of a partition that a source has yet to read. */
export function lagOf({ next = 0 }: SourcePosition, ends: PartitionEnds): number {
  return ends.next - (next > ends.next ? ends.first : Math.max(next, ends.first));
}
