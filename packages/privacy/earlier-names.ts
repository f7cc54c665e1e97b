import type { EventStore } from '@tradewind/event-store/port.ts';
import type { PersonalMessages } from './personal-messages.ts';

const PAGE_SIZE = 1_000;

interface Searched {
  store: EventStore | undefined;
  messages: PersonalMessages;
}

/**
 * Whether an event without a tenant is sealed under a name that fits. Such a name may have a slash, like that of a
 * tenant's person, if it is from before the system had tenants, or from release 0.4.0.
 * @param most how many events are searched, from the oldest on.
 */
export async function isSealedWithoutTenant(
  { store, messages }: Searched,
  fits: (name: string) => boolean,
  most = Infinity,
): Promise<boolean> {
  for (let after = 0, read = 0; read < most; read += PAGE_SIZE) {
    const page = (await store?.readAll(after, PAGE_SIZE)) ?? [];
    const own = page.filter(({ event }) => event.tenant === undefined);
    if (own.some(({ event }) => messages.keysIn(event).some(({ subject }) => fits(subject)))) return true;
    const last = page.at(-1);
    if (!last) break;
    after = last.position;
  }
  return false;
}
