import type { EventStore } from './port.ts';

/** Returns the event that a store has committed last, or one that follows it meanwhile, by a binary search over positions. */
export async function findLastEvent(store: Pick<EventStore, 'readAll'>) {
  let [last] = await store.readAll(0, 1);
  let end = Infinity;
  while (last && last.position < end) {
    const after = end === Infinity ? 2 * last.position : Math.floor((last.position + end) / 2);
    const [next] = await store.readAll(after, 1);
    if (next) last = next;
    else end = after;
  }
  return last;
}
