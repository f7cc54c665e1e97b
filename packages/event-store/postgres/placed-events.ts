import { UNCERTAIN_OFFSET, type PlacedRecord } from '@tradewind/log/message.ts';
import type { Version } from '../port.ts';
import type { PreparedAppend } from './prepare.ts';

/** Where a store that holds its topic has put the events of a group. Each list has null for the events of a failed append. */
export interface EventPlaces {
  /** The time of all, in epoch milliseconds. */
  at: number;
  partitions: (number | null)[];
  offsets: (number | null)[];
  /** An offset is not certain yet if there is a gap before it. */
  gaps: (number | null)[];
}

/**
 * Returns the records that the view `log_records` has for the events of a committed group.
 * @param heads the version that each stream had before
 */
export function toRecords(group: PreparedAppend[], heads: Version[], places: EventPlaces): PlacedRecord[] {
  const { at, partitions, offsets, gaps } = places;
  const records: PlacedRecord[] = [];
  let next = 0;
  for (const [write, { stream, events }] of group.flatMap(({ writes }) => writes).entries())
    for (const [place, { event, json }] of events.entries()) {
      const [partition, offset] = [partitions[next] ?? null, gaps[next] === null ? offsets[next] : UNCERTAIN_OFFSET];
      next += 1;
      if (partition === null) continue;
      const envelope = Object.assign(event, { subject: stream, streamversion: (heads[write] ?? 0) + place + 1 });
      records.push({
        partition,
        offset: offset ?? UNCERTAIN_OFFSET,
        at,
        key: event.partitionkey,
        envelope,
        size: json.length,
      });
    }
  return records;
}
