import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import { totalLag } from '@tradewind/log/total-lag.ts';
import { z } from 'zod';
import { groupOf } from '../declared-view.ts';
import type { RunningView } from '../running-view.ts';
import type { Generations } from './generations.ts';
import type { RebuildReconciler } from './reconciler.ts';
import { candidateSources, neverRebuilt, rebuildStates } from './state.ts';

const generationNames = ['live', 'candidate', 'retired'] as const;
const instant = z.iso.datetime();
const count = z.int().min(0);

const rebuildSchema = z
  .strictObject({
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
    comparison: z
      .strictObject({
        equal: z.boolean(),
        live: count.meta({ description: 'Rows of the live generation.' }),
        candidate: count.meta({ description: 'Rows of the new generation.' }),
        differing: count,
        examples: z.array(z.string()).meta({ description: 'Keys of the first rows that differ.' }),
      })
      .optional()
      .meta({ description: 'Both generations at the same positions of the log.' }),
  })
  .meta({ id: 'ViewRebuild' });

const statusSchema = rebuildSchema
  .extend({
    version: z.int().meta({ description: 'The version of the view that the answering process runs.' }),
    generations: z.array(
      z.strictObject({ version: z.int(), name: z.enum(generationNames), rows: count, records: count }),
    ),
  })
  .meta({ id: 'ViewRebuildAndGenerations' });

const viewSchema = z
  .strictObject({
    service: z.string(),
    name: z.string(),
    version: statusSchema.shape.version,
    group: z.string().meta({ description: 'Its consumer group, under whose name its records are parked.' }),
    behind: count.meta({ description: 'Records of the log that it has yet to read.' }),
    rebuild: rebuildSchema,
    generations: statusSchema.shape.generations,
  })
  .meta({ id: 'ViewStatus' });

export type ViewStatus = z.infer<typeof viewSchema>;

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

/**
 * Creates the routes by which the role `operator` sees a view's state and rebuilds it. A request is stored, and carried
 * out in the background.
 * @param operation part of the operation ids.
 */
export function rebuildRoutes(running: RunningView, reconciler: RebuildReconciler, operation: string): Route[] {
  const { name } = running.view;
  const base = `/views/${running.service}.${name}`;
  const path = `${base}/rebuild`;
  const shared = {
    tag: 'Views',
    audience: 'public' as const,
    roles: ['operator' as const],
    problems: ['view-unavailable'],
  };
  const accepted = (description: string) => ({
    202: { description, schema: rebuildSchema, headers: { location: 'Where its state is.' } },
  });
  const accept = (state: Generations['rebuild']) => ({ status: 202, headers: { location: path }, body: toBody(state) });
  return [
    defineRoute({
      ...shared,
      method: 'GET',
      path: base,
      operationId: `get${operation}`,
      summary: `How far ${name} is behind the log, its generations and its last rebuild.`,
      responses: { 200: { description: 'Its state.', schema: viewSchema } },
      handle: async () => ({ status: 200, body: await describeView(running) }),
    }),
    defineRoute({
      ...shared,
      method: 'POST',
      path,
      operationId: `rebuild${operation}`,
      summary: `Fold the log into a new generation of ${name} beside the live one, compare the two, and switch.`,
      query: rebuildQuery,
      responses: accepted('Started, or in progress already.'),
      problems: ['rebuild-running', 'rebuild-waits', 'nothing-retired', ...shared.problems],
      handle: async ({ query: { from, acceptDifferences } }) =>
        accept(await reconciler.request({ from, acceptDifferences: acceptDifferences === 'true' })),
    }),
    defineRoute({
      ...shared,
      method: 'GET',
      path,
      operationId: `get${operation}Rebuild`,
      summary: `Progress of the last rebuild of ${name}, and its generations.`,
      responses: { 200: { description: 'Its state.', schema: statusSchema } },
      handle: async () => ({ status: 200, body: await statusOf(running) }),
    }),
    defineRoute({
      ...shared,
      method: 'DELETE',
      path,
      operationId: `discard${operation}Rebuild`,
      summary: `Stop a rebuild of ${name} and drop its generation.`,
      responses: accepted('It will be dropped soon, or there is none.'),
      handle: async () => accept(await reconciler.discard()),
    }),
    defineRoute({
      ...shared,
      method: 'DELETE',
      path: `${base}/retired`,
      operationId: `dropRetired${operation}`,
      summary: `Drop the retired generation of ${name}, and those of versions that no longer run.`,
      responses: { 204: { description: 'They are dropped, or there were none.' } },
      handle: () => reconciler.dropOld().then(() => ({ status: 204 })),
    }),
  ];
}

async function describeView(running: RunningView): Promise<ViewStatus> {
  const { service, view, log } = running;
  const group = groupOf(service, view);
  const [{ version, generations, ...rebuild }, behind] = await Promise.all([statusOf(running), totalLag(log, group)]);
  return { service, name: view.name, version, group, behind, rebuild, generations };
}

async function statusOf({ view, store, catalogues }: RunningView): Promise<z.infer<typeof statusSchema>> {
  const all = await catalogues.all();
  const generations: z.infer<typeof statusSchema>['generations'] = [];
  for (const [version, each] of all)
    for (const name of generationNames) {
      const generation = each[name];
      if (generation === undefined) continue;
      const records = (await store.positions(generation)).reduce((sum, { next }) => sum + next, 0);
      generations.push({ version, name, rows: await store.countRows(generation), records });
    }
  return { ...toBody(all.get(view.version)?.rebuild ?? neverRebuilt), version: view.version, generations };
}

function toBody(rebuild: Generations['rebuild']): z.infer<typeof rebuildSchema> {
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
