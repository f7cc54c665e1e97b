import { isDeepStrictEqual } from 'node:util';
import { formatCaller } from '@tradewind/chassis/http/caller.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import { defineRoute, type Caller, type Route } from '@tradewind/chassis/http/route.ts';
import { traceFields } from '@tradewind/chassis/log-fields.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import type { Contract } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { pascalCase } from '@tradewind/messages/names.ts';
import { scopedId, scopedText, unscopedId } from '@tradewind/messages/tenant.ts';
import { z } from 'zod';
import { findNearNames } from '@tradewind/messages/near-names.ts';
import { isSealed } from './cipher.ts';
import { isSealedWithoutTenant } from './earlier-names.ts';
import { erasureSchema } from './erasure-journal.ts';
import { readEventPages } from './event-pages.ts';
import { mentions } from './mentions.ts';
import { valuesOf, type PersonalMessages } from './personal-messages.ts';
import type { Sealer } from './sealer.ts';
import { subjectSchema } from './subject.ts';
import { SYSTEM_SUBJECT } from './system-keys.ts';
import { isTenantSubject } from './tenant-erasure.ts';
import { describeUnmarked, orSealed, sealedIn } from './unmarked-values.ts';

/** One request reads this many events at most, and no further page once it has found enough events. */
const SCAN = { most: 5_000, enough: 100 };

export interface RouteParts {
  contract: Contract;
  /** The service's event store without decoration, if it has one. */
  store: EventStore | undefined;
  messages: PersonalMessages;
  sealer: Sealer;
  /** Whether the service has a key store. */
  hasKeys: boolean;
  runtime: ServiceRuntime;
}

const subject = subjectSchema.meta({ description: 'The id of the person.' });
const foundSchema = z.strictObject({
  event: z.looseObject({ id: z.string(), type: z.string(), data: z.unknown() }),
  personal: z
    .array(z.strictObject({ field: z.string(), kept: z.enum(['sealed', 'clear']), value: z.unknown() }))
    .meta({ description: "The person's values that are not erased. One whose key is missing stays sealed." }),
});
const pageSchema = z.strictObject({
  key: z.enum(['live', 'none', 'erased']),
  erasure: erasureSchema.optional(),
  found: z.array(foundSchema),
  near: z
    .array(z.string())
    .optional()
    .meta({ description: 'On an empty page: people of the same tenant whose ids are like this one.' }),
  read: z.int().meta({ description: 'How many events were searched for this page.' }),
  next: z.int().optional().meta({ description: '`after` for the next page; absent on the last.' }),
});

export type FoundEvent = Omit<z.infer<typeof foundSchema>, 'event'> & { event: Envelope };
export type FoundPage = Omit<z.infer<typeof pageSchema>, 'found'> & { found: FoundEvent[] };

/** Creates the admin routes that find a person's events in a service, and erase the person. */
export function personalDataRoutes(parts: RouteParts): Route[] {
  return [findRoute(parts), eraseRoute(parts)];
}

const shared = { tag: 'Personal data', audience: 'public' as const, roles: ['operator' as const], tenanted: true };

function findRoute(parts: RouteParts): Route {
  const { service } = parts.contract;
  return defineRoute({
    ...shared,
    method: 'GET',
    path: `/personal-data/${service}/events`,
    operationId: `findPersonalDataIn${pascalCase(service)}`,
    summary: `The events of ${service} that name a person, opened. A page may be empty, and yet not the last.`,
    priority: -1,
    query: z.strictObject({ subject, after: z.coerce.number().int().min(0).default(0) }),
    responses: { 200: { description: 'One page.', schema: pageSchema } },
    problems: [],
    async handle({ query, tenant }) {
      // The events are those of one tenant, so in them either spelling names this person.
      const names = [scopedText(tenant, query.subject, parts.messages.hasTenants), scopedId(tenant, query.subject)];
      const { events, seen, ...rest } = await scan(parts, { ...query, tenant }, names);
      const sealedAs = events.flatMap((event) => parts.messages.keysIn(event)).map((key) => key.subject);
      const state = await keyStateOf(parts, names.find((name) => sealedAs.includes(name)) ?? names[0] ?? '');
      const found = await Promise.all(events.map((event) => describe(parts, event, names)));
      const key = typeof state === 'string' ? { key: state } : { key: 'erased' as const, erasure: state };
      // An index shows nobody else, so the oldest events are searched for a name like one that is unknown.
      const isUnknown = found.length === 0 && state === 'none' && query.after === 0 && !('next' in rest);
      const others = isUnknown ? (await scan(parts, { ...query, tenant }, names, { readsAll: true })).seen : seen;
      const near = found.length > 0 ? [] : findNearNames(query.subject, others);
      return { status: 200, body: { ...key, found, ...(near.length > 0 && { near }), ...rest } };
    },
  });
}

function eraseRoute(parts: RouteParts): Route {
  const { contract, messages, sealer, runtime } = parts;
  return defineRoute({
    ...shared,
    method: 'POST',
    path: `/personal-data/${contract.service}/erasures`,
    operationId: `erasePersonIn${pascalCase(contract.service)}`,
    summary:
      "Destroy a person's key, for all services and for ever. A repeated request answers with the first erasure.",
    body: z.strictObject({ subject }),
    responses: { 200: { description: 'The key is destroyed.', schema: erasureSchema } },
    problems: ['sealing-off'],
    async handle({ body, caller, traceparent, tenant }) {
      const person = scopedText(tenant, body.subject, messages.hasTenants);
      if (person === SYSTEM_SUBJECT)
        throw new Problem('request-invalid', `${person} is no person: its key keeps personal values unique.`);
      if (isTenantSubject(person)) throw new Problem('request-invalid', `${person} is no person: it names a tenant.`);
      await checkOwnKey(parts, caller, tenant);
      const earlier = person === scopedId(tenant, body.subject) ? undefined : await earlierNameOf(parts, body.subject);
      if (!messages.fields.some(sealer.seals) && (await keyStateOf(parts, earlier ?? person)) === 'none')
        throw new Problem('sealing-off', `${contract.service} seals nothing, and this person has no key.`);
      const asked = { subject: person, by: formatCaller(caller) };
      const at = new Date(runtime.clock.now()).toISOString();
      if (earlier !== undefined) await sealer.keyring.erase({ ...asked, subject: earlier, at });
      const erasure = await sealer.keyring.erase({ ...asked, at });
      runtime.logger.warn({ ...asked, ...traceFields(traceparent) }, 'a person was erased');
      return { status: 200, body: erasure };
    },
  });
}

/** Returns an id with a slash if the first tenant has data that is sealed under it, without `./` in front. */
async function earlierNameOf(parts: RouteParts, id: string): Promise<string | undefined> {
  const hasKey = (await keyStateOf(parts, id)) === 'live';
  return hasKey && (await isSealedWithoutTenant(parts, { name: id })) ? id : undefined;
}

/**
 * Keeps the operator of a tenant `users` from erasing the first tenant's `users/42`. Ids of one form show among the oldest events.
 * @throws Problem `forbidden`
 */
async function checkOwnKey(parts: RouteParts, caller: Caller, tenant: string | undefined): Promise<void> {
  if (tenant === undefined || caller.tenant === undefined) return;
  if (await isSealedWithoutTenant(parts, { prefix: scopedId(tenant, '') }))
    throw new Problem(
      'forbidden',
      'Ids of the first tenant begin with the name of yours. Ask an operator of the platform.',
    );
}

async function keyStateOf({ hasKeys, sealer }: RouteParts, person: string) {
  return hasKeys ? sealer.keyring.stateOf(person) : 'none';
}

async function scan(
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
      : [{ field: field.name, kept: isSealed(before[at]?.value) ? ('sealed' as const) : ('clear' as const), value }],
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
