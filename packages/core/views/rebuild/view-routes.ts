import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import { totalLag } from '@tradewind/log/total-lag.ts';
import { z } from 'zod';
import { groupOf } from '../declared-view.ts';
import type { RunningView } from '../running-view.ts';
import { partitionName } from '../store/port.ts';
import type { Comparison } from './compare.ts';
import { rebuildRoutes, rebuildSchemaWith, statusQuery, toRebuildBody } from './routes.ts';
import { neverRebuilt } from './state.ts';
import type { RebuildWorker } from './worker.ts';
import { endsOfLog } from './catch-up.ts';
import { conditionOf, conditions } from './condition.ts';
import { gapKinds } from './gap.ts';
import type { Generations } from './generations.ts';
import { findServed, findViewGaps } from './view-gaps.ts';

const generationNames = ['live', 'candidate', 'retired'] as const;
const count = z.int().min(0);

export const rebuildSchema = rebuildSchemaWith(
  z.strictObject({
    equal: z.boolean(),
    live: count.meta({ description: 'Rows of the live generation.' }),
    candidate: count.meta({ description: 'Rows of the new generation.' }),
    differing: count,
    examples: z.array(z.string()).meta({ description: 'Keys of the first rows that differ.' }),
    leftOut: count.optional().meta({ description: 'Parked or dropped events, which both generations lack.' }),
  }),
).meta({ id: 'ViewRebuild' });

export const statusSchema = rebuildSchema
  .extend({
    version: z.int().meta({ description: 'The version of the view that the answering process runs.' }),
    generations: z.array(
      z.strictObject({ version: z.int(), name: z.enum(generationNames), rows: count, records: count }),
    ),
  })
  .meta({ id: 'ViewRebuildAndGenerations' });

export const viewSchema = z
  .strictObject({
    service: z.string(),
    name: z.string(),
    version: statusSchema.shape.version,
    group: z.string().meta({ description: 'Its consumer group, under whose name its records are parked.' }),
    behind: count.meta({ description: 'Records of the log that it has yet to read.' }),
    condition: z
      .enum(conditions)
      .meta({ description: 'Whether its rows are whole and current, or else the gravest trouble.' }),
    rebuild: rebuildSchema,
    generations: statusSchema.shape.generations,
    gaps: z
      .array(z.strictObject({ kind: z.enum(gapKinds), detail: z.string() }))
      .optional()
      .meta({ description: 'Why its rows take no new events, or lack earlier ones.' }),
  })
  .meta({ id: 'ViewStatus' });

export const viewQuery = statusQuery.extend({
  brief: z.string().optional().meta({ description: 'With `true`, no rows are counted, and `generations` is empty.' }),
});

export type ViewStatus = z.infer<typeof viewSchema>;

/**
 * Creates the routes by which the role `operator` sees a view's state and rebuilds it.
 * @param operation part of the operation ids.
 */
export function viewRoutes(running: RunningView, worker: RebuildWorker<Comparison>, operation: string): Route[] {
  const { name } = running.view;
  const base = `/views/${running.service}.${name}`;
  const shared = { tag: 'Views', problems: ['view-unavailable'] };
  return [
    defineRoute({
      ...shared,
      method: 'GET',
      path: base,
      audience: 'public',
      roles: ['operator'],
      operationId: `get${operation}`,
      summary: `How far ${name} is behind the log, its generations and its last rebuild.`,
      responses: { 200: { description: 'Its state.', schema: viewSchema } },
      query: viewQuery,
      handle: async ({ query }) => ({ status: 200, body: await describeView(running, query) }),
    }),
    ...rebuildRoutes({
      ...shared,
      worker,
      name,
      base,
      operationIds: {
        rebuild: `rebuild${operation}`,
        status: `get${operation}Rebuild`,
        discard: `discard${operation}Rebuild`,
        dropRetired: `dropRetired${operation}`,
      },
      schema: rebuildSchema,
      status: {
        schema: statusSchema,
        read: async (countUpTo) => statusOf(running, await running.catalogues.all(), { countUpTo }),
      },
      alsoDropped: 'those of versions that no longer run',
    }),
  ];
}

async function describeView(
  running: RunningView,
  { brief, countUpTo }: z.infer<typeof viewQuery>,
): Promise<ViewStatus> {
  const { service, view, catalogues, parking } = running;
  const all = await catalogues.all();
  const [{ version, generations, ...rebuild }, behind, gaps, { records: parked }] = await Promise.all([
    statusOf(running, all, { isBrief: brief === 'true', countUpTo }),
    countBehind(running, all),
    findViewGaps(running, all),
    parking.lot.standing(parking.group),
  ]);
  const isBuilt = [...all.values()].some(({ live }) => live !== undefined);
  return {
    service,
    name: view.name,
    version,
    group: groupOf(service, view),
    behind,
    condition: conditionOf({ isBuilt, gaps, parked, behind }),
    rebuild,
    generations,
    ...(gaps.length > 0 && { gaps }),
  };
}

/** A version that is not built has no consumer group yet, so the lag is that of the rows which are read in its place. */
async function countBehind({ service, view, log, store }: RunningView, all: Map<number, Generations>): Promise<number> {
  const served = all.get(view.version)?.live === undefined && findServed(all)?.[1].live;
  if (!served) return totalLag(log, groupOf(service, view));
  const reached = new Map((await store.positions(served)).map((each) => [partitionName(each), each.next]));
  const ends = await endsOfLog(log, view.fold.topics);
  return ends.reduce((sum, end) => sum + Math.max(0, end.next - (reached.get(partitionName(end)) ?? 0)), 0);
}

async function statusOf(
  { view, store }: RunningView,
  all: Map<number, Generations>,
  { isBrief, countUpTo }: { isBrief?: boolean; countUpTo?: number | undefined },
): Promise<z.infer<typeof statusSchema>> {
  const generations: z.infer<typeof statusSchema>['generations'] = [];
  for (const [version, each] of isBrief ? [] : all)
    for (const name of generationNames) {
      const generation = each[name];
      if (generation === undefined) continue;
      const records = (await store.positions(generation)).reduce((sum, { next }) => sum + next, 0);
      generations.push({ version, name, rows: await store.countRows(generation, countUpTo), records });
    }
  return { ...toRebuildBody(all.get(view.version)?.rebuild ?? neverRebuilt), version: view.version, generations };
}
