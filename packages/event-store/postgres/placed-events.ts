import type { PlacedRecord } from '@tradewind/log/message.ts';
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
  group
    .flatMap(({ writes }) => writes)
    .forEach(({ stream, events }, write) => {
      let streamversion = heads[write] ?? 0;
      for (const { event, json } of events) {
        const partition = partitions[next];
        const offset = offsets[next];
        const gap = gaps[next] ?? undefined;
        next += 1;
        streamversion += 1;
        if (typeof partition !== 'number' || typeof offset !== 'number') continue;
        const envelope = Object.assign(event, { subject: stream, streamversion });
        records.push({ partition, offset, gap, at, key: event.partitionkey, envelope, size: json.length });
      }
    });
  return records;
}
