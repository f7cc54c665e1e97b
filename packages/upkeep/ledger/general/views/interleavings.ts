import type { Fold } from '@tradewind/core/views/fold/fold.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';

/** A row as JSON; null if there is none; `FAILED` once its fold has thrown. */
export type Row = string | null;
export const FAILED = 'failed';

/** A sequence of events whose order is fixed. */
export interface Lane {
  length: number;
  at(index: number): Envelope | undefined;
}

/** Limits of the search through all orders of one row's events. */
export const MAX_EVENTS = 64;
const MAX_STEPS = 5_000;

export function foldStep(fold: Fold, envelope: Envelope, row: Row, onFailure?: (error: unknown) => void): Row {
  if (row === FAILED) return FAILED;
  try {
    const step = fold.stepOf(envelope);
    return step ? (step.apply(row ?? undefined) ?? null) : row;
  } catch (error) {
    onFailure?.(error);
    return FAILED;
  }
}

/**
 * Checks whether some order of a row's events gives the stored row. If there are too many orders to try, it tries only
 * the order of timestamps, one order with each partition last, one that begins with the row's maker, and one in which a key is
 * overtaken. If those all give the same row, the order is assumed not to matter; otherwise the answer is `unknown`.
 * @param start the row before these events.
 */
export function explainRow(
  fold: Fold,
  partitions: Lane[],
  stored: Row,
  start: Row = null,
): 'possible' | 'impossible' | 'unknown' {
  const orders = [byTime(partitions), ...partitions.map((_, first) => rotated(partitions, first))];
  if (start === null) orders.push(makerFirst(fold, partitions));
  orders.push(oldestKeyLast(partitions));
  const rows = new Set<Row>();
  for (const order of orders) {
    let row = start;
    for (const envelope of order) row = foldStep(fold, envelope, row);
    if (row === stored) return 'possible';
    rows.add(row);
  }
  const events = partitions.reduce((sum, { length }) => sum + length, 0);
  const found = events <= MAX_EVENTS ? search(fold, byKey(partitions), { stored, start }) : 'unknown';
  return found === 'unknown' && rows.size === 1 ? 'impossible' : found;
}

export function* byTime(lanes: Lane[]): Iterable<Envelope> {
  const heads = lanes.map((lane) => ({ lane, index: 0, envelope: lane.at(0) }));
  const timeOf = ({ envelope }: (typeof heads)[number]) => (envelope ? Date.parse(envelope.time) : Infinity);
  for (;;) {
    const [head] = heads.toSorted((a, b) => timeOf(a) - timeOf(b));
    if (!head?.envelope) return;
    yield head.envelope;
    head.envelope = head.lane.at((head.index += 1));
  }
}

/** Gives the events by time, except that those of other keys wait for the one that makes the row, as they may in a view. */
function* makerFirst(fold: Fold, lanes: Lane[]): Iterable<Envelope> {
  let waiting: Envelope[] | undefined = [];
  for (const event of byTime(lanes)) {
    if (!waiting) yield event;
    else if (foldStep(fold, event, null) === null) waiting.push(event);
    else {
      const isOwn = (other: Envelope) => shareKey(other, event);
      yield* [...waiting.filter(isOwn), event, ...waiting.filter((each) => !isOwn(each))];
      waiting = undefined;
    }
  }
  yield* waiting ?? [];
}

/** Gives the events by time, except that those of the oldest event's key come last, as if they had been parked. */
function* oldestKeyLast(lanes: Lane[]): Iterable<Envelope> {
  const [oldest] = byTime(lanes);
  if (!oldest) return;
  for (const isOldest of [false, true])
    for (const event of byTime(lanes)) if (shareKey(event, oldest) === isOldest) yield event;
}

function shareKey(a: Envelope, b: Envelope): boolean {
  return a.source === b.source && a.partitionkey === b.partitionkey;
}

function* rotated(lanes: Lane[], first: number): Iterable<Envelope> {
  for (const lane of [...lanes.slice(first), ...lanes.slice(0, first)]) yield* eventsOf(lane);
}

function* eventsOf(lane: Lane): Iterable<Envelope> {
  for (let index = 0, envelope = lane.at(0); envelope; envelope = lane.at((index += 1))) yield envelope;
}

/**
 * Splits partitions by record key. Only the events of one key are sure to be handled in order, since the rest of a
 * partition overtakes a key whose records are parked.
 */
export function byKey(partitions: Lane[]): Envelope[][] {
  return partitions.flatMap((lane) => [...Map.groupBy(eventsOf(lane), ({ partitionkey }) => partitionkey).values()]);
}

/** What a search looks for: an order that leads from `start` to `stored`. */
interface Goal {
  stored: Row;
  start: Row;
  /** Whether an event may come next, on this row and after so many events of each lane. By default each may. */
  allows?(event: Envelope, after: { row: Row; taken: number[] }): boolean;
}

/** Searches the interleavings depth first, visiting each pair of progress and row once. */
export function search(fold: Fold, lanes: Envelope[][], goal: Goal): 'possible' | 'impossible' | 'unknown' {
  const { stored, start, allows = () => true } = goal;
  const open = [{ taken: lanes.map(() => 0), row: start }];
  const seen = new Set<string>();
  let steps = 0;
  for (let node = open.pop(); node; node = open.pop()) {
    const { taken, row } = node;
    const next = taken.flatMap((count, lane) => {
      const envelope = lanes[lane]?.[count];
      if (!envelope || !allows(envelope, { row, taken })) return [];
      return [{ taken: taken.with(lane, count + 1), row: foldStep(fold, envelope, row) }];
    });
    if (row === stored && lanes.every(({ length }, lane) => taken[lane] === length)) return 'possible';
    if ((steps += next.length) > MAX_STEPS) return 'unknown';
    for (const each of next) {
      const name = `${each.taken.join()} ${each.row}`;
      if (each.row !== FAILED && !seen.has(name)) open.push(each);
      seen.add(name);
    }
  }
  return 'impossible';
}
