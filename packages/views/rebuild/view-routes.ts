import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import { totalLag } from '@tradewind/log/total-lag.ts';
import { z } from 'zod';
import { groupOf } from '../declared-view.ts';
import type { RunningView } from '../running-view.ts';
import type { Comparison } from './compare.ts';
import { rebuildRoutes, rebuildSchemaWith, toRebuildBody } from './routes.ts';
import { neverRebuilt } from './state.ts';
import type { RebuildWorker } from './worker.ts';

const generationNames = ['live', 'candidate', 'retired'] as const;
const count = z.int().min(0);

export const rebuildSchema = rebuildSchemaWith(
  z.strictObject({
    equal: z.boolean(),
    live: count.meta({ description: 'Rows of the live generation.' }),
    candidate: count.meta({ description: 'Rows of the new generation.' }),
    differing: count,
    examples: z.array(z.string()).meta({ description: 'Keys of the first rows that differ.' }),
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
    rebuild: rebuildSchema,
    generations: statusSchema.shape.generations,
  })
  .meta({ id: 'ViewStatus' });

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
      handle: async () => ({ status: 200, body: await describeView(running) }),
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
      status: { schema: statusSchema, read: () => statusOf(running) },
      alsoDropped: 'those of versions that no longer run',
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
  return { ...toRebuildBody(all.get(view.version)?.rebuild ?? neverRebuilt), version: view.version, generations };
}
