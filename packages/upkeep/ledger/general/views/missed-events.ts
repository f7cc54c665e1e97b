import type { Fold } from '@tradewind/core/views/fold/fold.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { byKey, byTime, FAILED, foldStep, MAX_EVENTS, search, type Lane, type Row } from './interleavings.ts';

/**
 * Finds an event that a stored row lacks because the view read it before the older event that makes the row. That is so if
 * only such an order of the events gives the stored row. A row with too many events to try all orders is not judged.
 * @returns the missed event and the one that makes the row
 */
export function findMissedEvent(
  fold: Fold,
  partitions: Lane[],
  stored: Row,
): { missed: Envelope; maker: Envelope } | undefined {
  if (partitions.reduce((sum, { length }) => sum + length, 0) > MAX_EVENTS) return undefined;
  const events = [...byTime(partitions)];
  const maker = events.find((event) => foldStep(fold, event, null) !== null);
  const made = maker ? foldStep(fold, maker, null) : FAILED;
  if (!maker || made === FAILED) return undefined;
  const needsRow = (event: Envelope) => foldStep(fold, event, null) === null && foldStep(fold, event, made) !== made;
  const lanes = byKey(partitions);
  const lane = lanes.findIndex((each) => each.some(({ id }) => id === maker.id));
  const ownIds = lanes[lane]?.map(({ id }) => id) ?? [];
  const index = ownIds.indexOf(maker.id);
  // The events of the maker's own key are read in their true order, whatever the clocks of their writers have said.
  const later = events.filter(
    (event) => !ownIds.includes(event.id) && Date.parse(event.time) > Date.parse(maker.time) && needsRow(event),
  );
  const [first] = later;
  if (!first) return undefined;
  const explains = (waiting: Envelope[]) =>
    search(fold, lanes, {
      stored,
      start: null,
      allows: (event, { row, taken }) =>
        row !== null || (taken[lane] ?? 0) > index || !waiting.some(({ id }) => id === event.id),
    });
  if (explains(later) !== 'impossible') return undefined;
  return { missed: later.find((event) => explains([event]) === 'impossible') ?? first, maker };
}
