import { createCursorCodec, type CursorCodec } from '@tradewind/chassis/http/cursor.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { PartitionEnds } from '@tradewind/log/port.ts';

/** The next offset to read in each partition, indexed by partition number. */
export type Offsets = number[];

/**
 * Creates the codec for the cursors of a service's HTTP event feed. A cursor names the service, so that it cannot be
 * used on another topic. It also has the time at which the topic was last refilled from the store: decoding a cursor
 * from before that refill throws Problem `cursor-gone`.
 */
export function createFeedCursor(service: string, refilledAt?: number): CursorCodec<Offsets> {
  const suffix = refilledAt === undefined ? '' : `@${refilledAt}`;
  return createCursorCodec({
    write: (offsets) => `${service}:${offsets.join(',')}${suffix}`,
    read(text) {
      const [, name, offsets, refill = ''] = /^([^:]+):(\d{1,15}(?:,\d{1,15})*)(@\d{1,15})?$/.exec(text) ?? [];
      if (name === service && refill !== suffix)
        throw new Problem(
          'cursor-gone',
          'The log was filled again since this cursor was made, after a loss or for more partitions.',
        );
      return offsets?.split(',').map(Number);
    },
  });
}

/**
 * Returns the offset at which to resume in each current partition. A partition that is newer than the cursor is read
 * from 0.
 * @throws Problem `cursor-gone` if going on would skip records
 */
export function resume(offsets: Offsets, ends: PartitionEnds[]): Offsets {
  const isAhead = offsets.length > ends.length || ends.some(({ partition, next }) => (offsets[partition] ?? 0) > next);
  if (isAhead) throw new Problem('cursor-gone', 'The cursor is beyond the end of the log: it belongs to another one.');
  if (ends.some(({ partition, first }) => (offsets[partition] ?? 0) < first))
    throw new Problem('cursor-gone', 'Events after the cursor have been deleted by the retention of the topic.');
  return ends.map(({ partition }) => offsets[partition] ?? 0);
}
