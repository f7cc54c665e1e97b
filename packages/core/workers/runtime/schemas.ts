import { z } from 'zod';
import { STATUSES } from '../../commands/runtime/backlog/state.ts';
import { WAITS, type Wait } from '../waits.ts';

const waiting = z.strictObject({
  commands: z.int(),
  since: z.iso.datetime().meta({ description: 'When the oldest of them began to wait.' }),
  for: z.partialRecord(z.enum(Object.keys(WAITS) as Wait[]), z.int()).meta({ description: 'How many wait for what.' }),
});

export const workerReportSchema = z
  .strictObject({
    worker: z.string().meta({ description: "The worker's queue, such as `billing.charge`." }),
    isAggregate: z
      .literal(true)
      .optional()
      .meta({ description: 'Set for the queue of an aggregate, which cannot be paused.' }),
    status: z.enum(STATUSES).meta({
      description:
        'A worker is `probing` while its provider seems to be down, and `held` while that has asked it to wait.',
    }),
    since: z.iso.datetime().optional().meta({ description: 'When the pause, the hold or the probing began.' }),
    until: z.iso.datetime().optional().meta({ description: 'When the hold ends.' }),
    by: z.string().optional().meta({ description: 'Who has paused the worker.' }),
    reason: z.string().optional().meta({ description: 'Why the worker was paused.' }),
    waiting: waiting.optional().meta({ description: 'The commands that have left the queue, and wait.' }),
    lastError: z.string().optional().meta({ description: 'The latest error among the commands that wait.' }),
  })
  .meta({ id: 'WorkerState' });

export type WorkerReport = z.infer<typeof workerReportSchema>;

export const workerListSchema = z.strictObject({ workers: z.array(workerReportSchema) }).meta({ id: 'WorkerStates' });
