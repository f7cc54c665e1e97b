import { formatCaller } from '@tradewind/chassis/http/caller.ts';
import { createCursorCodec } from '@tradewind/chassis/http/cursor.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import { explainUnknownId } from '@tradewind/event-store/unknown-id.ts';
import { scopedId, unscopedId } from '@tradewind/messages/tenant.ts';
import { z } from 'zod';
import { describeRoute } from '../../http/describe-route.ts';
import { NOTHING, optional } from '../../http/optional.ts';
import { toRouteSpec } from '../../http/route.ts';
import { streamId, toLineage } from '../../http/write-request.ts';
import type { PartContext } from '../../parts/part.ts';
import { ID_RULE, isStreamId } from '../../parts/stream-id.ts';
import type { SagaState } from '../domain/state.ts';
import { MAX_READING_MS, SagaInspector } from '../inspection/inspector.ts';
import { INTERVENTION_PATHS, MAX_IDS, type InterventionAction } from '../inspection/intervene-all.ts';
import { intervene, STATE_FOR } from '../inspection/interventions.ts';
import type { ListCursor } from '../inspection/pages.ts';
import { filterSchema, interventionResultSchema, listSchema, sagaStates, storySchema } from '../inspection/schemas.ts';
import type { Sagas } from '../runtime/sagas.ts';
import { mendRoutes } from './mend-route.ts';

const params = z.strictObject({ id: streamId });
const scopedStreamId = z.string().refine((id) => isStreamId(unscopedId(id)), ID_RULE);
const listQuery = filterSchema.extend({
  state: z
    .enum(['open', 'all', ...sagaStates])
    .default('open')
    .meta({
      description: 'Open sagas come longest at their step first; with ended ones, the order is that of the ids.',
    }),
  order: z.literal('newest').optional().meta({
    description: 'Open sagas come latest at their step first; with ended ones, those that started last come first.',
  }),
  withinMs: z.coerce.number().int().min(1).max(MAX_READING_MS).optional().meta({
    description: 'Ends the search of a page, and the count of ended sagas, after this time.',
  }),
  needsOperator: z.literal('true').optional().meta({ description: 'Only the sagas that have `needsOperator`.' }),
  limit: z.coerce.number().int().min(0).max(200).default(50),
  cursor: z.string().optional().meta({ description: '`nextCursor` of the previous page.' }),
  countEnded: z
    .enum(['true', 'false'])
    .default('false')
    .meta({ description: 'Also count the sagas that have ended. That reads up to 5,000 sagas, for 2 s at most.' }),
});

const interventionBody = filterSchema.extend({
  dryRun: z.boolean().meta({ description: 'With `true`, nothing is changed.' }),
  ids: z.array(scopedStreamId).max(MAX_IDS).optional().meta({ description: 'Only these sagas.' }),
  cursor: z.string().optional().meta({ description: '`nextCursor` of the previous answer.' }),
});

const cursors = createCursorCodec<ListCursor>({
  write: ({ since, id }) => `${since} ${id}`,
  read(text) {
    const [, since, id] = /^(\d{1,16}(?:\.\d+)?) ([^\0]+)$/.exec(text) ?? [];
    return id === undefined ? undefined : { since: Number(since), id };
  },
});

/**
 * Creates the routes for the role `operator`: list sagas, show one with its history, resume one whose compensation
 * failed, resume or cancel all that match, and end a step by hand.
 */
export function operatorRoutes(context: PartContext, sagas: Sagas): Route[] {
  const { title: name } = sagas.definition;
  const inspector = new SagaInspector(sagas, context.store, context.runtime.clock);
  const describe = (verb: 'get' | 'post', tail: string, summary: string) => ({
    ...describeRoute(context, toRouteSpec(verb, `/sagas/${name}${tail}`, {}), summary),
    tag: 'Sagas',
    // A list has the sagas of all tenants, with scoped ids.
    tenanted: tail.startsWith('/{id}'),
  });
  const unknown = (why = '') => new Problem('saga-unknown', `There is no such ${name}.${why}`);
  const check = ({ status }: SagaState): void => {
    if (status === 'absent') throw unknown();
    const cure =
      status === 'ended'
        ? ''
        : ' Only a refused step needs resuming. To go past a step that cannot succeed, use `tradewind sagas skip`.';
    if (status !== 'compensation-failed') throw new Problem('saga-not-failed', `This ${name} is ${status}.${cure}`);
  };
  const interventionRoute = (action: InterventionAction, summary: string) =>
    defineRoute({
      ...describe('post', `/${INTERVENTION_PATHS[action]}`, summary),
      method: 'POST',
      body: interventionBody,
      responses: { 200: { description: 'One page of the sagas that match.', schema: interventionResultSchema } },
      problems: ['cursor-invalid'],
      async handle(request) {
        const { dryRun, ids, cursor, ...filter } = request.body;
        const after = cursor === undefined ? undefined : cursors.decode(cursor);
        const { found, next, progress } = ids
          ? { found: await inspector.findByIds(ids, filter) }
          : await inspector.findOpen(STATE_FOR[action], filter, after);
        const change = (id: string, check: (saga: SagaState) => void) =>
          action === 'resume'
            ? sagas.resume(id, formatCaller(request.caller), { cause: toLineage(id, request), check })
            : sagas.cancel(id, 'requested', { cause: toLineage(id, request), check });
        const { steps } = sagas.definition;
        const result = await intervene(found, { action, steps, filter, change: dryRun ? undefined : change });
        return { status: 200, body: { ...result, ...(next && { nextCursor: cursors.encode(next), progress }) } };
      },
    });
  return [
    defineRoute({
      ...describe('get', '', `The steps of a ${name}, how many are in each state, and a page of them.`),
      method: 'GET',
      query: listQuery,
      responses: { 200: { description: 'One page.', schema: listSchema } },
      problems: ['cursor-invalid'],
      async handle({ query: { cursor, countEnded, ...query } }) {
        const after = cursor === undefined ? undefined : cursors.decode(cursor);
        const { next, ...list } = await inspector.list({ ...query, after, countEnded: countEnded === 'true' });
        return { status: 200, body: { ...list, ...(next && { nextCursor: cursors.encode(next) }) } };
      },
    }),
    defineRoute({
      ...describe('get', '/{id}', `One ${name} with its steps, its events and its trace.`),
      method: 'GET',
      params,
      query: z.looseObject({ optional }),
      responses: { 200: { description: 'As its store holds it now.', schema: storySchema }, 204: NOTHING },
      problems: ['saga-unknown'],
      async handle({ params: { id }, query, tenant }) {
        // The query keeps its tenant only in a system that has none.
        if ('tenant' in query) throw unknown();
        const story = await inspector.story(scopedId(tenant, id));
        if (!story && query.optional) return { status: 204 };
        if (!story) throw unknown(await explainUnknownId(context.store, sagas.definition.name, tenant, id));
        return { status: 200, body: story };
      },
    }),
    defineRoute({
      ...describe('post', '/{id}/resume', `Try the failed compensation of a ${name} again.`),
      method: 'POST',
      params,
      responses: { 202: { description: 'Resumed.', schema: z.strictObject({ id: z.string() }) } },
      problems: ['saga-unknown', 'saga-not-failed'],
      async handle(request) {
        const id = scopedId(request.tenant, request.params.id);
        await sagas.resume(id, formatCaller(request.caller), { cause: toLineage(id, request), check });
        return { status: 202, body: { id: request.params.id } };
      },
    }),
    interventionRoute('resume', `Resume every ${name} that waits for an operator and matches.`),
    interventionRoute('cancel', `Cancel every ${name} that is running and matches.`),
    ...mendRoutes({ context, sagas, inspector, describe }),
  ];
}
