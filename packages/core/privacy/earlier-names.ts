import type { EventStore } from '@tradewind/event-store/port.ts';
import { readEventPages } from './event-pages.ts';
import type { PersonalMessages } from './personal-messages.ts';

interface Searched {
  store: EventStore | undefined;
  messages: PersonalMessages;
}

/**
 * Whether an event without a tenant is sealed under a name that fits. Such a name may have a slash, like that of a
 * tenant's person, if it is from before the system had tenants, or from release 0.4.0.
 * @param wanted a whole name, or the beginning of one. A beginning is looked for only among the oldest events.
 */
export async function isSealedWithoutTenant(
  { store, messages }: Searched,
  wanted: { name: string } | { prefix: string },
): Promise<boolean> {
  const isWhole = 'name' in wanted;
  const fits = (name: string) => (isWhole ? name === wanted.name : name.startsWith(wanted.prefix));
  for await (const { events } of readEventPages(store, 0, isWhole ? [wanted.name] : undefined)) {
    const own = events.filter(({ tenant }) => tenant === undefined);
    if (own.some((event) => messages.keysIn(event).some(({ subject }) => fits(subject)))) return true;
    if (!isWhole) break;
  }
  return false;
}
