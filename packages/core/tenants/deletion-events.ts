import { encode, wireType } from '@tradewind/messages/codec.ts';
import { contract } from '@tradewind/messages/contract.ts';
import type { Envelope, NewEvent } from '@tradewind/messages/envelope.ts';
import { z } from 'zod';
import { firstOf, type Tenants } from './tenants.ts';

export const { TenantDeleted, EventDeleted } = contract('engine', {
  events: {
    TenantDeleted: {
      schema: z.object({ tenant: z.string(), by: z.string(), at: z.iso.datetime() }),
      summary: 'A tenant is deleted. Whoever keeps a copy of its data must delete it.',
    },
    EventDeleted: { schema: z.object({}), summary: "Keeps the offset of a deleted tenant's event in the log." },
  },
});

/** The stream of a `TenantDeleted` has this before the tenant's name. */
export const NOTICE_STREAMS = 'engine.tenant-deleted:';
/** In a store that holds its log, the stream of an `EventDeleted` has this before the event's position. */
export const PLACEHOLDER_STREAMS = 'engine.deleted:';

/** Matches the types of the messages that are not the first tenant's if they name none. PostgreSQL reads this pattern too. */
export const OF_NO_TENANT =
  /^tradewind\.(log|move|engine\.(subject-erased|part-added|history-expired|tenant-deleted|event-deleted))\./;

/** Returns the name of the tenant that a message belongs to. The messages of the first tenant name none. */
export function ownerOf({ tenant, type, correlationid }: NewEvent, tenants: Tenants | undefined): string | undefined {
  return tenant ?? (OF_NO_TENANT.test(type) || correlationid?.includes('/') ? undefined : firstOf(tenants));
}

/** Returns what stands for a deleted event in the log. It keeps the id, by which checkpoints know a record. */
export function toPlaceholder(
  { id, source, time }: Pick<Envelope, 'id' | 'source' | 'time'>,
  key = 'deleted',
): Envelope {
  const attributes = { id, source, partitionkey: key, correlationid: key, causationid: key, now: 0 };
  return { ...encode(EventDeleted.definition, {}, attributes), subject: key, time };
}

const PLACEHOLDER_TYPE = wireType(EventDeleted.definition);

export function isPlaceholder({ type }: Pick<Envelope, 'type'>): boolean {
  return type === PLACEHOLDER_TYPE;
}
