import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import { z } from 'zod';
import { rebuildStates, candidateSources } from '@tradewind/views/rebuild/state.ts';
import type { RebuildState } from '../read-model/comparison.ts';
import type { RebuildWorker } from '../rebuild/rebuild-worker.ts';
import { countsSchema, toRfc3339 } from './schemas.ts';

interface Parts {
  rebuilding: RebuildWorker;
}

const instant = z.iso.datetime();
const totalsSchema = z.strictObject({
  counts: countsSchema,
  entries: z.int().min(0).meta({ description: 'Of all audit trails.' }),
  digest: z.string().meta({ description: 'Of all orders and audit trails.' }),
});

const rebuildSchema = z
  .strictObject({
    state: z.enum(rebuildStates).meta({
      description:
        '`running` and `discarding` are in progress, also after their process was killed; `differs` waits for a decision.',
    }),
    records: z.int().min(0).meta({ description: 'Events of the log that the new generation stands on.' }),
    total: z.int().min(0).meta({ description: 'Events of the log that the live one stood on then.' }),
    startedAt: instant.optional(),
    endedAt: instant.optional(),
    error: z.strictObject({ code: z.string(), detail: z.string() }).optional().meta({
      description:
        'Why it failed or was not switched (`rebuild-differs`); while it runs, the outage that it waits for.',
    }),
    comparison: z
      .strictObject({
        equal: z.boolean(),
        live: totalsSchema,
        candidate: totalsSchema,
        differing: z.int().min(0).meta({ description: 'Orders whose view or audit trail differs.' }),
        examples: z.array(z.string()).meta({ description: 'The first of them.' }),
      })
      .optional()
      .meta({ description: 'Live and new generation at the same positions of the log, right before the switch.' }),
  })
  .meta({ id: 'Rebuild' });

const generationsSchema = z
  .array(
    z.strictObject({
      name: z.enum(['live', 'candidate', 'retired']),
      orders: z.int().min(0),
      records: z.int().min(0).meta({ description: 'Events of the log that it stands on.' }),
    }),
  )
  .meta({
    description:
      'The existing generations: `live` is read, `candidate` is being built or waits, `retired` was live before.',
  });

const rebuildQuery = z.strictObject({
  from: z.enum(candidateSources).default('candidate').meta({
    description:
      '`candidate`: continue with the existing one, or start; `scratch`: start again; `retired`: go back to the generation that was live before.',
  }),
  acceptDifferences: z
    .enum(['true', 'false'])
    .default('false')
    .meta({ description: 'Switch even if the new generation differs from the live one.' }),
});

/** Creates the operators' routes that rebuild the read model. A request is stored and carried out in the background. */
export function rebuildRoutes(parts: Parts): Route[] {
  return [rebuild(parts), rebuildState(parts), discard(parts), dropRetired(parts)];
}

const locationHeader = { location: 'Where its state is.' };
const toAcceptedResponse = (state: RebuildState) => ({
  status: 202,
  headers: { location: '/history/rebuild' },
  body: toRebuildBody(state),
});

function rebuild({ rebuilding }: Parts): Route {
  return defineRoute({
    method: 'POST',
    path: '/history/rebuild',
    operationId: 'rebuildHistory',
    summary: 'Fold the log into a new generation beside the live one, compare the two, and switch.',
    tag: 'History',
    audience: 'public',
    roles: ['operator'],
    query: rebuildQuery,
    responses: {
      202: { description: 'Started, or in progress already.', schema: rebuildSchema, headers: locationHeader },
    },
    problems: ['rebuild-running', 'rebuild-waits', 'nothing-retired'],
    handle: async ({ query: { from, acceptDifferences } }) =>
      toAcceptedResponse(await rebuilding.request({ from, acceptDifferences: acceptDifferences === 'true' })),
  });
}

function rebuildState({ rebuilding }: Parts): Route {
  return defineRoute({
    method: 'GET',
    path: '/history/rebuild',
    operationId: 'getRebuild',
    summary: 'Progress of the last rebuild, in any replica, and the existing generations.',
    tag: 'History',
    audience: 'public',
    roles: ['operator'],
    responses: {
      200: {
        description: 'Its state.',
        schema: rebuildSchema.extend({ generations: generationsSchema }).meta({ id: 'RebuildAndGenerations' }),
      },
    },
    problems: [],
    async handle() {
      const { state, generations } = await rebuilding.status();
      return { status: 200, body: { ...toRebuildBody(state), generations } };
    },
  });
}

function discard({ rebuilding }: Parts): Route {
  return defineRoute({
    method: 'DELETE',
    path: '/history/rebuild',
    operationId: 'discardRebuild',
    summary: 'Stop a rebuild and drop its generation.',
    tag: 'History',
    audience: 'public',
    roles: ['operator'],
    responses: {
      202: {
        description: 'It will be dropped soon, or there is none.',
        schema: rebuildSchema,
        headers: locationHeader,
      },
    },
    problems: [],
    handle: async () => toAcceptedResponse(await rebuilding.discard()),
  });
}

function dropRetired({ rebuilding }: Parts): Route {
  return defineRoute({
    method: 'DELETE',
    path: '/history/retired',
    operationId: 'dropRetiredHistory',
    summary: 'Drop the retired generation: you cannot go back to it afterwards.',
    tag: 'History',
    audience: 'public',
    roles: ['operator'],
    responses: { 204: { description: 'It is dropped, or there was none.' } },
    problems: [],
    async handle() {
      await rebuilding.dropRetired();
      return { status: 204 };
    },
  });
}

function toRebuildBody({
  state,
  records,
  total,
  startedAt,
  endedAt,
  error,
  comparison,
}: RebuildState): z.infer<typeof rebuildSchema> {
  return {
    state,
    records,
    total,
    ...(error && { error }),
    ...(comparison && { comparison }),
    ...(startedAt !== undefined && { startedAt: toRfc3339(startedAt) }),
    ...(endedAt !== undefined && { endedAt: toRfc3339(endedAt) }),
  };
}
