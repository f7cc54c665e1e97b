import { formatCaller } from '@tradewind/chassis/http/caller.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import { defineRoute, type Caller, type Route } from '@tradewind/chassis/http/route.ts';
import { traceFields } from '@tradewind/chassis/log-fields.ts';
import { pascalCase } from '@tradewind/messages/names.ts';
import { scopedId, scopedText } from '@tradewind/messages/tenant.ts';
import { z } from 'zod';
import { findNearNames } from '@tradewind/messages/near-names.ts';
import { isSealedWithoutTenant } from './earlier-names.ts';
import { erasureSchema } from './erasure-journal.ts';
import type { Erasure } from './keys/port.ts';
import { noteLeftCopies, readLeftCopies, type Person } from './left-copies.ts';
import { erasureRequestSchema } from './erasure-request.ts';
import { findObstacles, harms, refuseHarm, type Harm } from './obstacles.ts';
import { describeAll, foundSchema, scan, type FoundEvent, type RouteParts } from './search.ts';
import { subjectSchema } from './subject.ts';
import { SYSTEM_SUBJECT } from './system-keys.ts';
import { isTenantSubject } from './tenant-erasure.ts';

const subject = subjectSchema.meta({ description: 'The id of the person.' });
const pageSchema = z.strictObject({
  key: z.enum(['live', 'none', 'erased']),
  erasure: erasureSchema.optional(),
  found: z.array(foundSchema),
  near: z
    .array(z.string())
    .optional()
    .meta({ description: 'On an empty page: people of the same tenant whose ids are like this one.' }),
  copies: z.array(z.string()).optional().meta({ description: 'The `copies` that the erasure was given.' }),
  read: z.int().meta({ description: 'How many events were searched for this page.' }),
  next: z.int().optional().meta({ description: '`after` for the next page; absent on the last.' }),
});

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
      const names = namesOf(parts, tenant, query.subject);
      const { events, seen, ...rest } = await scan(parts, { ...query, tenant }, names);
      const sealedAs = events.flatMap((event) => parts.messages.keysIn(event)).map((key) => key.subject);
      const state = await keyStateOf(parts, names.find((name) => sealedAs.includes(name)) ?? names[0] ?? '');
      const found = await describeAll(parts, events, names);
      const key = typeof state === 'string' ? { key: state } : await describeErased(parts, state, { ...query, tenant });
      // An index shows nobody else, so the oldest events are searched for a name like one that is unknown.
      const isUnknown = found.length === 0 && state === 'none' && query.after === 0 && !('next' in rest);
      const others = isUnknown ? (await scan(parts, { ...query, tenant }, names, { readsAll: true })).seen : seen;
      const near = found.length > 0 ? [] : findNearNames(query.subject, others);
      return {
        status: 200,
        body: { ...key, found, ...(near.length > 0 && { near }), ...rest },
      };
    },
  });
}

async function describeErased({ store }: RouteParts, erasure: Erasure, person: Person) {
  const copies = await readLeftCopies(store, person);
  return { key: 'erased' as const, erasure, ...(copies.length > 0 && { copies }) };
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
    body: erasureRequestSchema,
    responses: { 200: { description: 'The key is destroyed.', schema: erasureSchema } },
    problems: ['sealing-off', 'erasure-harmful'],
    async handle({ body, caller, traceparent, tenant }) {
      const person = scopedText(tenant, body.subject, messages.hasTenants);
      if (person === SYSTEM_SUBJECT)
        throw new Problem('request-invalid', `${person} is no person: its key keeps personal values unique.`);
      if (isTenantSubject(person)) throw new Problem('request-invalid', `${person} is no person: it names a tenant.`);
      await checkOwnKey(parts, caller, tenant);
      const earlier = person === scopedId(tenant, body.subject) ? undefined : await earlierNameOf(parts, body.subject);
      if (!messages.fields.some(sealer.seals) && (await keyStateOf(parts, earlier ?? person)) === 'none')
        throw new Problem('sealing-off', `${contract.service} seals nothing, and this person has no key.`);
      await checkHarmless(parts, { ...body, tenant });
      await noteLeftCopies(parts, { ...body, tenant }, body.copies);
      const asked = { subject: person, by: formatCaller(caller) };
      const at = new Date(runtime.clock.now()).toISOString();
      if (earlier !== undefined) await sealer.keyring.erase({ ...asked, subject: earlier, at });
      const erasure = await sealer.keyring.erase({ ...asked, at });
      runtime.logger.warn({ ...asked, ...traceFields(traceparent) }, 'a person was erased');
      return { status: 200, body: erasure };
    },
  });
}

/** The events that are searched are those of one tenant, so in them either spelling names the person. */
function namesOf({ messages }: RouteParts, tenant: string | undefined, id: string): string[] {
  return [scopedText(tenant, id, messages.hasTenants), scopedId(tenant, id)];
}

/**
 * Searches this service for the harm that an erasure would do. The gateway and `tradewind personal-data erase` search all services.
 * @throws Problem `erasure-harmful`
 */
async function checkHarmless(
  parts: RouteParts,
  asked: { subject: string; accept: Harm[]; tenant: string | undefined },
) {
  const { subject: id, accept, tenant } = asked;
  if (harms.every((harm) => accept.includes(harm))) return;
  const names = namesOf(parts, tenant, id);
  const found: FoundEvent[] = [];
  for (let after: number | undefined = 0; after !== undefined;) {
    const page = await scan(parts, { ...asked, after }, names);
    found.push(...(await describeAll(parts, page.events, names)));
    after = page.next;
  }
  refuseHarm(findObstacles(id, found), accept);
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
