import { z } from 'zod';
import { STATUSES } from './state.ts';

export const workerReportSchema = z
  .strictObject({
    worker: z.string().meta({ description: "The worker's queue, such as `billing.charge`." }),
    status: z.enum(STATUSES).meta({ description: 'A worker is `probing` while its provider seems to be down.' }),
    since: z.iso.datetime().optional().meta({ description: 'When the pause or the probing began.' }),
    lastError: z.string().optional().meta({ description: 'While probing: the error of a recent call.' }),
    by: z.string().optional().meta({ description: 'Who has paused the worker.' }),
    reason: z.string().optional().meta({ description: 'Why the worker was paused.' }),
  })
  .meta({ id: 'WorkerState' });

export type WorkerReport = z.infer<typeof workerReportSchema>;

export const workerListSchema = z.strictObject({ workers: z.array(workerReportSchema) }).meta({ id: 'WorkerStates' });
