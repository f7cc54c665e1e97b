import { findLastEvent } from '@tradewind/event-store/last-event.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { Log, PartitionEnds } from '@tradewind/log/port.ts';
import { lastPosition } from './pages.ts';

/** The clocks of the services and the log may be this far apart, so times are in order only up to this much. */
export const SKEW_MS = 60_000;

/** Finds a position after which a store has all its events from a time on. */
export async function positionBefore(store: Pick<EventStore, 'readAll'>, time: number): Promise<number> {
  if (time <= 0) return 0;
  return bisect(0, await lastPosition(store), async (position) => {
    const [next] = await store.readAll(position, 1);
    return next !== undefined && Date.parse(next.event.time) < time - SKEW_MS;
  });
}

/** Finds an offset from which a partition has all its events from a time on. */
export function offsetBefore(
  log: Pick<Log, 'read'>,
  topic: string,
  ends: PartitionEnds,
  time: number,
): Promise<number> {
  return bisect(ends.first, ends.next, async (offset) => {
    const [record] = await log.read(topic, ends.partition, offset, 1);
    return record !== undefined && Math.max(record.at, Date.parse(record.envelope.time) || 0) < time - SKEW_MS;
  });
}

/** Returns the first number from `from` to `to` that is not early. */
async function bisect(from: number, to: number, isEarly: (at: number) => Promise<boolean>): Promise<number> {
  if (from === to || !(await isEarly(from))) return from;
  let [early, late] = [from, to];
  while (late - early > 1) {
    const middle = early + Math.floor((late - early) / 2);
    if (await isEarly(middle)) early = middle;
    else late = middle;
  }
  return late;
}

/** Returns the time of the event that a store has committed last. */
export async function findNewestTime(store: Pick<EventStore, 'readAll'>): Promise<number | undefined> {
  const newest = await findLastEvent(store);
  return newest && Date.parse(newest.event.time);
}
