import type { EventStore } from '@tradewind/event-store/port.ts';

/** Returns the time of the event that a store has committed last, by a binary search over positions. */
export async function findNewestTime(store: Pick<EventStore, 'readAll'>): Promise<number | undefined> {
  let [newest] = await store.readAll(0, 1);
  let end = Infinity;
  while (newest && newest.position < end) {
    const after = end === Infinity ? 2 * newest.position : Math.floor((newest.position + end) / 2);
    const [next] = await store.readAll(after, 1);
    if (next) newest = next;
    else end = after;
  }
  return newest && Date.parse(newest.event.time);
}
