import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import { z } from 'zod';
import { candidateSources, rebuildStates, type RebuildState, type Verdict } from './state.ts';
import type { RebuildWorker } from './worker.ts';

const instant = z.iso.datetime();
const count = z.int().min(0);

/** Returns the schema of a rebuild's state in an answer, given that of its comparison. */
export function rebuildSchemaWith<Comparison extends z.ZodType>(comparison: Comparison) {
  return z.strictObject({
    state: z.enum(rebuildStates).meta({
      description:
        '`running` and `discarding` are in progress, also after their process was killed; `differs` waits for a decision.',
    }),
    records: count.meta({ description: 'Records of the log that the new generation has folded, of `total`.' }),
    total: count,
    startedAt: instant.optional(),
    endedAt: instant.optional(),
    error: z
      .strictObject({ code: z.string(), detail: z.string() })
      .optional()
      .meta({ description: 'Why it failed or was not switched; while it runs, the outage that it waits for.' }),
    comparison: comparison.optional().meta({ description: 'Both generations at the same positions of the log.' }),
  });
}

export const rebuildQuery = z.strictObject({
  from: z.enum(candidateSources).default('candidate').meta({
    description:
      '`candidate`: continue with the existing one, or start; `scratch`: start again; `retired`: go back to the generation that was live before.',
  }),
  acceptDifferences: z
    .enum(['true', 'false'])
    .default('false')
    .meta({ description: 'Switch even if the new generation differs from the live one.' }),
});

interface RebuildRoutes<C extends Verdict> {
  worker: RebuildWorker<C>;
  /** What the summaries call the read model. */
  name: string;
  /** The path under which `/rebuild` and `/retired` are. */
  base: string;
  tag: string;
  operationIds: Record<'rebuild' | 'status' | 'discard' | 'dropRetired', string>;
  /** The problems that each of the routes can answer with. */
  problems?: string[];
  /** The schema of a rebuild's state, from `rebuildSchemaWith`. */
  schema: z.ZodType;
  /** The answer to `GET`: the rebuild's state, and the existing generations. */
  status: { schema: z.ZodType; read(countUpTo?: number): Promise<unknown> };
  /** What else goes when the retired generation is dropped, for the summary. */
  alsoDropped?: string;
}

export const statusQuery = z.looseObject({
  countUpTo: z.coerce
    .number()
    .int()
    .min(0)
    .optional()
    .meta({ description: 'The count of rows may stop at this number.' }),
});

/**
 * Creates the routes by which the role `operator` rebuilds a read model. A request is stored, and carried out in the
 * background.
 */
export function rebuildRoutes<C extends Verdict>(options: RebuildRoutes<C>): Route[] {
  const { worker, name, base, tag, operationIds, problems = [], schema, status, alsoDropped } = options;
  const path = `${base}/rebuild`;
  const shared = { tag, path, problems, audience: 'public' as const, roles: ['operator' as const] };
  const accepted = (description: string) => ({
    202: { description, schema, headers: { location: 'Where its state is.' } },
  });
  const accept = (state: RebuildState<C>) => ({ status: 202, headers: { location: path }, body: toRebuildBody(state) });
  return [
    defineRoute({
      ...shared,
      method: 'POST',
      operationId: operationIds.rebuild,
      summary: `Fold the log into a new generation of ${name} beside the live one, compare the two, and switch.`,
      query: rebuildQuery,
      responses: accepted('Started, or in progress already.'),
      problems: ['rebuild-running', 'rebuild-waits', 'nothing-retired', ...problems],
      handle: async ({ query: { from, acceptDifferences } }) =>
        accept(await worker.request({ from, acceptDifferences: acceptDifferences === 'true' })),
    }),
    defineRoute({
      ...shared,
      method: 'GET',
      operationId: operationIds.status,
      summary: `Progress of the last rebuild of ${name}, and its generations.`,
      responses: { 200: { description: 'Its state.', schema: status.schema } },
      query: statusQuery,
      handle: async ({ query }) => ({ status: 200, body: await status.read(query.countUpTo) }),
    }),
    defineRoute({
      ...shared,
      method: 'DELETE',
      operationId: operationIds.discard,
      summary: `Stop a rebuild of ${name} and drop its generation.`,
      responses: accepted('It will be dropped soon, or there is none.'),
      handle: async () => accept(await worker.discard()),
    }),
    defineRoute({
      ...shared,
      method: 'DELETE',
      path: `${base}/retired`,
      operationId: operationIds.dropRetired,
      summary: `Drop the retired generation of ${name}${alsoDropped ? `, and ${alsoDropped}` : ''}.`,
      responses: { 204: { description: 'They are dropped, or there were none.' } },
      handle: () => worker.dropRetired().then(() => ({ status: 204 })),
    }),
  ];
}

/** Returns a rebuild's state as the routes show it. */
export function toRebuildBody<C>(rebuild: RebuildState<C>) {
  const { state, records, total, startedAt, endedAt, error, comparison } = rebuild;
  return {
    state,
    records,
    total,
    ...(error && { error }),
    ...(comparison && { comparison }),
    ...(startedAt !== undefined && { startedAt: new Date(startedAt).toISOString() }),
    ...(endedAt !== undefined && { endedAt: new Date(endedAt).toISOString() }),
  };
}
