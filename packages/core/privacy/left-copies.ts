import { hash } from 'node:crypto';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { scopedId } from '@tradewind/messages/tenant.ts';

// Once a person's key is destroyed, their values are unknown, and no search finds a copy of them. So an erasure notes the
// events with copies first, and a repeated erasure still reports them.

type LeftCopies = { events: string[] };

const leftLevels = new TypedLevels<LeftCopies>('leftCopies', { events: [] });

export interface Person {
  subject: string;
  tenant: string | undefined;
}

/** Returns the ids of the events, of any service, in which an erasure has found copies of a person's values. */
export async function readLeftCopies(store: EventStore | undefined, person: Person): Promise<string[]> {
  return store ? (await leftLevels.read(store, keyOf(person))).data.events : [];
}

export async function noteLeftCopies(
  { store, runtime }: { store: EventStore | undefined; runtime: ServiceRuntime },
  person: Person,
  events: string[],
): Promise<void> {
  if (store && events.length > 0)
    await retryOnConflict(runtime, () => leftLevels.replace(store, { events }, keyOf(person)));
}

/** The id is hashed, since it may have characters that hide the tenant in a level's name. */
function keyOf({ subject, tenant }: Person): string {
  return scopedId(tenant, hash('sha256', subject, 'hex'));
}
