import { isDeepStrictEqual } from 'node:util';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import type { Contract } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { unscopedId } from '@tradewind/messages/tenant.ts';
import { z } from 'zod';
import { isSealed } from './cipher.ts';
import { readEventPages } from './event-pages.ts';
import { mentions } from './mentions.ts';
import { valuesOf, type PersonalMessages } from './personal-messages.ts';
import type { Sealer } from './sealer.ts';
import { describeUnmarked, orSealed, sealedIn } from './unmarked-values.ts';

/** One request reads this many events at most, and no further page once it has found enough events. */
const SCAN = { most: 5_000, enough: 100 };

/** Names the saga that has a stream, if it has not ended. */
export type FindOpenSaga = (stream: string) => Promise<string | undefined>;

export interface RouteParts {
  contract: Contract;
  /** The service's event store without decoration, if it has one. */
  store: EventStore | undefined;
  messages: PersonalMessages;
  sealer: Sealer;
  /** Whether the service has a key store. */
  hasKeys: boolean;
  runtime: ServiceRuntime;
  sagaFinders: readonly FindOpenSaga[];
}

export const foundSchema = z.strictObject({
  event: z.looseObject({ id: z.string(), type: z.string(), data: z.unknown() }),
  personal: z
    .array(
      z.strictObject({
        field: z.string(),
        kept: z.enum(['sealed', 'clear']),
        value: z.unknown(),
        subject: z.string().optional(),
      }),
    )
    .meta({ description: "The person's values that are not erased. One whose key is missing stays sealed." }),
  openSaga: z.string().optional().meta({ description: 'The saga that the event belongs to, if it has not ended.' }),
});

export type FoundEvent = Omit<z.infer<typeof foundSchema>, 'event'> & { event: Envelope };

/** Reads one page of the events that name a person. @param names the person's in the key store */
export async function scan(
  { store, messages }: RouteParts,
  asked: { subject: string; after: number; tenant: string | undefined },
  names: string[],
  { readsAll = false } = {},
) {
  const { subject: id, after, tenant } = asked;
  const seen = new Set<string>();
  const peopleIn = (event: Envelope) => {
    const people = [...valuesOf((replace) => messages.replace(event, replace)), ...sealedIn(event.data)].map(
      (each) => each.subject,
    );
    for (const each of people) seen.add(tenant === undefined ? each : unscopedId(each));
    return people;
  };
  const concerns = (event: Envelope) =>
    event.tenant === tenant && (mentions(event.data, id) || peopleIn(event).some((each) => names.includes(each)));
  const events: Envelope[] = [];
  let read = 0;
  for await (const { events: page, next } of readEventPages(store, after, readsAll ? undefined : names)) {
    events.push(...page.filter(concerns));
    read += page.length;
    if (read >= SCAN.most || events.length >= SCAN.enough) return { events, seen, read, next };
  }
  return { events, seen, read };
}

/** Decrypts a person's values in their events, and says which of these belong to open sagas. */
export async function describeAll(parts: RouteParts, events: Envelope[], names: string[]): Promise<FoundEvent[]> {
  const open = new Map<string, string>();
  for (const stream of new Set(events.map(({ subject }) => subject)))
    for (const find of parts.sagaFinders) {
      const saga = await find(stream).catch(orSealed(undefined));
      if (saga !== undefined) open.set(stream, saga);
    }
  return Promise.all(
    events.map(async (event) => {
      const openSaga = open.get(event.subject);
      return { ...(await describe(parts, event, names)), ...(openSaga !== undefined && { openSaga }) };
    }),
  );
}

/** Names the kind of person that a field is about. `id` says nothing, so it counts as another kind in each service. */
function subjectOf({ contract }: RouteParts, { subject }: { subject: string }): string {
  return subject === 'id' ? `id in ${contract.service}` : subject;
}

/** Decrypts one person's values in an event. The values of other people become their placeholders. */
async function describe(parts: RouteParts, stored: Envelope, names: string[]): Promise<FoundEvent> {
  const { messages, sealer } = parts;
  const own = messages.replace(stored, ({ field, subject: of, value }) => (names.includes(of) ? value : field.erased));
  const event = await sealer.open((replace) => messages.replace(own, replace)).catch(orSealed(own));
  const valuesIn = (message: Envelope) => valuesOf((replace) => messages.replace(message, replace));
  const before = valuesIn(own);
  const values = before.length > 0 ? valuesIn(event) : valuesIn(upcast(parts, own));
  const personal = values.flatMap(({ field, subject: of, value }, at) =>
    !names.includes(of) || isDeepStrictEqual(value, field.erased)
      ? []
      : [
          {
            field: field.name,
            kept: isSealed(before[at]?.value) ? ('sealed' as const) : ('clear' as const),
            value,
            subject: subjectOf(parts, field),
          },
        ],
  );
  if (personal.some(({ value }) => isSealed(value))) return { event, personal };
  const rest = await describeUnmarked(event, sealer.keyring, names);
  return { event: rest.event, personal: [...personal, ...rest.personal] };
}

/**
 * Upcasts an event to its current version. That schema's `personal` fields reveal which values an earlier version
 * stored unencrypted.
 */
function upcast({ contract }: RouteParts, event: Envelope): Envelope {
  const decoder = new Decoder(Object.values(contract.events));
  const known = decoder.find(event)?.definition;
  if (!known) return event;
  try {
    return { ...event, type: `${known.type}.v${known.version}`, data: decoder.decode(event).data };
  } catch {
    return event;
  }
}
