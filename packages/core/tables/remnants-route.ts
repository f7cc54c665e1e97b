import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import { pascalCase } from '@tradewind/messages/names.ts';
import { scopedText } from '@tradewind/messages/tenant.ts';
import { z } from 'zod';
import type { PartContext } from '../parts/part.ts';
import { subjectSchema } from '../privacy/subject.ts';
import { storeOf, type Tables } from './definition.ts';
import type { Remnant, TableStore } from './port.ts';
import { isProjection, type Projection } from './projection/definition.ts';

/** How long a request waits for an erasure to reach the projections. */
const WAIT = { times: 40, pauseMs: 100 };

const requestSchema = z.strictObject({
  subject: subjectSchema,
  texts: z.array(z.string()).meta({ description: "The person's values, which only their key can tell." }),
  dryRun: z.boolean().meta({ description: 'Run `erase` of each projection first, and roll it back afterwards.' }),
});

const answerSchema = z.strictObject({
  waiting: z.array(z.string()).meta({ description: 'The projections that the erasure has not reached yet.' }),
  error: z.string().optional().meta({ description: 'Why the answer is incomplete.' }),
  remnants: z.array(z.strictObject({ table: z.string(), column: z.string(), rows: z.int(), namesPerson: z.boolean() })),
});

type Person = Omit<z.infer<typeof requestSchema>, 'dryRun'> & { tenant: string | undefined };
export type TableSearch = z.infer<typeof answerSchema>;

/** Creates the route by which an operator finds what an erasure leaves in a service's tables. */
export function remnantsRoute(tables: Tables, context: PartContext): Route {
  const { service } = context.contract;
  const projections = context.parts.filter(isProjection).filter(({ definition }) => definition.erase);
  return defineRoute({
    method: 'POST',
    path: `/personal-data/${service}/remnants`,
    operationId: `findRemnantsIn${pascalCase(service)}`,
    summary: `Repeat a person's erasure in the tables of ${service}, and search them for what has stayed.`,
    tag: 'Personal data',
    audience: 'public',
    roles: ['operator'],
    tenanted: true,
    bodyLimit: 4_000_000,
    body: requestSchema,
    responses: { 200: { description: 'The columns that still have such a value.', schema: answerSchema } },
    problems: [],
    async handle({ body, caller, tenant }) {
      const store = storeOf(context, tables);
      if (!store) return { status: 200, body: { waiting: [], remnants: [] } };
      const scoped = scopedText(tenant, body.subject, context.tenants !== undefined);
      const person = { ...body, tenant: caller.tenant };
      const search = body.dryRun
        ? searchAfter(projections, store, person).then((remnants) => ({ waiting: [], remnants }))
        : finishErasure(store, projections, { ...person, scoped }, context);
      return {
        status: 200,
        body: await search.catch((error: unknown) => ({ waiting: [], remnants: [], error: errorMessage(error) })),
      };
    },
  });
}

/** `scoped` is the person's name in the key store. */
async function finishErasure(
  store: TableStore,
  projections: Projection[],
  { scoped: subject, ...person }: Person & { scoped: string },
  context: PartContext,
): Promise<TableSearch> {
  const { unreached, isQuiet } = await awaitErasure(store, projections, subject, context);
  for (const each of projections.filter((one) => !unreached.includes(one)))
    await eraseAgain(store, each, person.tenant, person.subject);
  const remnants = await searchAfter(unreached, store, person);
  for (const each of projections) await noteRemnants(store, each, subject, remnants);
  const error = "a step still runs that may write this person's data: repeat the erasure when it has ended";
  return { waiting: unreached.map(({ name }) => name), remnants, ...(!isQuiet && { error }) };
}

/** Waits a while for the erasure to reach the projections, and for the open transactions, whose rows nobody can see yet. */
async function awaitErasure(store: TableStore, all: Projection[], subject: string, { runtime }: PartContext) {
  const earlier = await store.writers();
  for (let times = 1; ; times += 1) {
    const erased = await Promise.all(all.map(({ name }) => store.progressOf(name).erasedAmong([subject])));
    const unreached = all.filter((_, at) => !erased[at]?.has(subject));
    const isQuiet = !(await store.writers()).some((each) => earlier.includes(each));
    if ((unreached.length === 0 && isQuiet) || times === WAIT.times) return { unreached, isQuiet };
    await runtime.clock.sleep(WAIT.pauseMs);
  }
}

/** Covers what steps have written since `erase` first ran, and what only today's `erase` removes. */
function eraseAgain(store: TableStore, { name, definition }: Projection, tenant: string | undefined, id: string) {
  return store.transact('write', async (transaction) => {
    await store.progressOf(name, transaction).lock();
    await transaction.runFor(tenant, (db) => definition.erase?.(db, id));
  });
}

/** Searches the tables as they will be once these projections have erased the person. It changes nothing. */
async function searchAfter(
  projections: Projection[],
  store: TableStore,
  { subject: id, texts, tenant }: Person,
): Promise<Remnant[]> {
  const transaction = await store.begin('write');
  try {
    for (const { definition } of projections) await transaction.runFor(tenant, (db) => definition.erase?.(db, id));
    return await store.contentsIn(transaction).search(tenant, { id, texts });
  } finally {
    await transaction.end();
  }
}

/** Leaves what is certainly the person's to the ledger, which reports it until the projection is rebuilt. */
async function noteRemnants(store: TableStore, { name, definition }: Projection, subject: string, all: Remnant[]) {
  const own = all.filter(({ table, namesPerson }) => namesPerson && definition.fills.includes(table));
  if (own.length > 0)
    await store.progressOf(name).noteRemnants(
      subject,
      own.map(({ table, column }) => `${table}.${column}`),
    );
}
