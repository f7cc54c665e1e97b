import type { EventStore } from '@tradewind/event-store/port.ts';
import { unscopedId } from '@tradewind/messages/tenant.ts';

const PAGE_SIZE = 1_000;

/**
 * Reads a store's events after a position, a page at a time.
 * @param names those of one person. A store with an index then leaves out the events that have none of them.
 */
export async function* readEventPages(store: EventStore | undefined, after: number, names?: string[]) {
  if (!store) return;
  let values = names && spellingsOf(names);
  for (let next = after; ;) {
    const mentions = values && (await store.findMentions?.(values, next, PAGE_SIZE));
    if (!mentions) values = undefined;
    const page = mentions ?? (await store.readAll(next, PAGE_SIZE));
    const last = page.at(-1);
    if (!last) return;
    next = last.position;
    yield { events: page.map(({ event }) => event), next };
  }
}

/** A sealed value has its person's scoped name. The field of the id has no tenant, and may be a number. */
function spellingsOf(names: string[]): (string | number)[] {
  const texts = [...new Set([...names, ...names.map(unscopedId)])];
  return [...texts, ...texts.map(Number).filter(Number.isFinite)];
}
