import type { Route } from '@tradewind/chassis/http/route.ts';
import { rebuildRoutes, rebuildSchemaWith, toRebuildBody } from '@tradewind/views/rebuild/routes.ts';
import type { RebuildWorker } from '@tradewind/views/rebuild/worker.ts';
import { z } from 'tradewind';
import type { Comparison } from '../read-model/comparison.ts';
import type { Generations } from '../read-model/generations.ts';
import { countsSchema } from './schemas.ts';

const totalsSchema = z.strictObject({
  counts: countsSchema,
  entries: z.int().min(0).meta({ description: 'Of all audit trails.' }),
  digest: z.string().meta({ description: 'Of all orders and audit trails.' }),
});

const rebuildSchema = rebuildSchemaWith(
  z.strictObject({
    equal: z.boolean(),
    live: totalsSchema,
    candidate: totalsSchema,
    differing: z.int().min(0).meta({ description: 'Orders whose view or audit trail differs.' }),
    examples: z.array(z.string()).meta({ description: 'The first of them.' }),
  }),
).meta({ id: 'Rebuild' });

const generationsSchema = z
  .array(
    z.strictObject({
      name: z.enum(['live', 'candidate', 'retired']),
      orders: z.int().min(0),
      records: z.int().min(0).meta({ description: 'The number of events of the log that it has folded.' }),
    }),
  )
  .meta({
    description:
      'The existing generations: `live` is read, `candidate` is being built or waits, `retired` was live before.',
  });

/** Creates the operators' routes that rebuild the read model. */
export function historyRebuildRoutes(worker: RebuildWorker<Comparison>, generations: Generations): Route[] {
  return rebuildRoutes({
    worker,
    name: 'the read model',
    base: '/history',
    tag: 'History',
    operationIds: {
      rebuild: 'rebuildHistory',
      status: 'getRebuild',
      discard: 'discardRebuild',
      dropRetired: 'dropRetiredHistory',
    },
    schema: rebuildSchema,
    status: {
      schema: rebuildSchema.extend({ generations: generationsSchema }).meta({ id: 'RebuildAndGenerations' }),
      async read() {
        const [{ state }, list] = await Promise.all([generations.loadState(), generations.list()]);
        return { ...toRebuildBody(state), generations: list };
      },
    },
  });
}
