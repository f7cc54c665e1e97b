import { UNCERTAIN_OFFSET, type PlacedRecord } from '@tradewind/log/message.ts';
import type { Version } from '../port.ts';
import type { PreparedAppend } from './prepare.ts';

/** Where a store that holds its topic has put an event. `at` is in epoch milliseconds, and `offset` is null until it is certain. */
export type EventPosition = [stream: string, version: Version, partition: number, offset: number | null, at: number];

/** An append that was committed, with the version of each of its streams afterwards. */
export interface Committed {
  append: PreparedAppend;
  versions: Version[];
}

/** Returns the records that the view `log_records` has for these events. */
export function toRecords(committed: Committed[], places: EventPosition[]): PlacedRecord[] {
  const writes = new Map(
    committed.flatMap(({ append, versions }) =>
      append.writes.map((write, at) => [write.stream, { ...write, before: (versions[at] ?? 0) - write.keys.length }]),
    ),
  );
  return places.flatMap(([stream, version, partition, offset, at]) => {
    const write = writes.get(stream);
    const index = version - (write?.before ?? 0) - 1;
    const [key, envelope] = [write?.keys[index], write?.envelopes[index]];
    if (envelope === undefined) return [];
    const position = `"subject":${JSON.stringify(stream)},"streamversion":${version}`;
    const line = `{"key":${JSON.stringify(key)},"envelope":${envelope.slice(0, -1)},${position}}}`;
    return [{ partition, offset: offset ?? UNCERTAIN_OFFSET, at, line }];
  });
}
