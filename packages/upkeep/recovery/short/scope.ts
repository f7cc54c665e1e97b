import type { Bookmark, Mark } from '@tradewind/event-store/continuity/checkpoint.ts';
import type { Log, PartitionEnds } from '@tradewind/log/port.ts';
import { offsetBefore } from '../log/by-time.ts';

/** The longest that a consumer is assumed to have lagged behind the log, where no bookmark tells. */
export const MAX_LAG_MS = 3_600_000;
/** A record that was appended this long after a bookmark cannot be one that a consumer had read by then. */
const LATER_MS = 5_000;

/** Up to where a database is known to have everything. */
export interface Start {
  /** The last records of the service's own topic that the database has. */
  marks: Mark[];
  bookmark: Bookmark | undefined;
  /** The time of the bookmark, or else of the database's newest event; 0 if it has neither. */
  at: number;
}

/** Limits one pass of a short recovery. Each list has names of services. */
export interface Scope {
  starts: ReadonlyMap<string, Start>;
  /** The services that refuse work during the pass. The others may run. */
  held: string[];
  /** The services that may have lost commits. */
  doubted: string[];
  /** The services whose events, sagas and hooks the pass is about. */
  databases: string[];
  sagas: string[];
  reviews: string[];
  /** Called if a queue has commands that the pass could not read. */
  onUnread?: () => void;
}

/** Returns the offset at which a group was when its database was backed up; undefined if the bookmark does not tell. */
export async function bookmarkedOffset(
  { log, group }: { log: Log; group: string },
  topic: string,
  { partition, first, next }: PartitionEnds,
  bookmark: Bookmark | undefined,
): Promise<number | undefined> {
  const offsets = bookmark?.offsets[group]?.[topic];
  if (!offsets) return undefined;
  const offset = offsets[partition] ?? 0;
  if (offset < first || offset > next) return undefined;
  // The owner of the topic may have filled it again since, which gives its offsets to other records.
  const [before] = offset > first ? await log.read(topic, partition, offset - 1, 1) : [];
  return before && before.at > bookmark.at + LATER_MS ? undefined : offset;
}

/**
 * Returns an offset before which a group had handled all records when its database was backed up.
 * @param reader its `maxLagMs` counts only if the bookmark lacks the offset
 */
export async function findUnhandled(
  reader: { log: Log; group: string; maxLagMs: number },
  topic: string,
  ends: PartitionEnds,
  { bookmark, at }: Start,
): Promise<number> {
  return (
    (await bookmarkedOffset(reader, topic, ends, bookmark)) ??
    offsetBefore(reader.log, topic, ends, at - reader.maxLagMs)
  );
}
