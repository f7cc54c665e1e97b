import type { EventStore } from '@tradewind/event-store/port.ts';
import { lastPosition } from '../log/pages.ts';

/** Returns the time of the event that a store has committed last. */
export async function findNewestTime(store: Pick<EventStore, 'readAll'>): Promise<number | undefined> {
  const [newest] = await store.readAll(Math.max(0, (await lastPosition(store)) - 1), 1);
  return newest && Date.parse(newest.event.time);
}
