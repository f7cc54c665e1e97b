import { z } from 'zod';

export const openStates = ['running', 'completing', 'compensating', 'compensation-failed'] as const;
export const sagaStates = [...openStates, 'confirmed', 'cancelled'] as const;

const instant = z.iso.datetime();
const count = z.int().min(0);
const traceId = z.string().optional();

const summarySchema = z.strictObject({
  id: z.string(),
  state: z.enum(sagaStates).meta({
    description:
      '`completing`: confirmed, and at the steps that follow. `compensation-failed`: waits for an operator. `confirmed` and `cancelled` have ended.',
  }),
  steps: z.array(z.string()).meta({ description: 'The steps that it is at.' }),
  startedAt: instant,
  updatedAt: instant,
  reason: z.string().optional().meta({ description: 'Why it was cancelled.' }),
  detail: z.string().optional(),
  failure: z.strictObject({ step: z.string(), detail: z.string(), since: instant }).optional(),
  traceId,
});

export const listSchema = z
  .strictObject({
    name: z.string(),
    service: z.string(),
    idField: z.string(),
    counts: z.record(z.enum(openStates), count),
    atSteps: z.record(z.string(), count).meta({ description: 'Open sagas, by the first step that they are at.' }),
    complete: z.boolean().meta({ description: 'False where more may be open than are counted.' }),
    ended: z.strictObject({ confirmed: count, cancelled: count, complete: z.boolean() }).optional(),
    sagas: z.array(summarySchema),
    nextCursor: z.string().optional().meta({ description: 'Absent on the last page. An earlier page may be empty.' }),
  })
  .meta({ id: 'SagaList' });

const stepProgress = z.strictObject({
  name: z.string(),
  state: z.enum(['not-started', 'waiting', 'done', 'stopped', 'failed']).meta({
    description: '`stopped`: the saga was cancelled at this step. `failed`: the step waits for an operator.',
  }),
  attempts: count,
  at: instant.optional().meta({ description: 'When it got this state.' }),
  undoes: z.string().optional(),
});

export const storySchema = summarySchema
  .extend({
    name: z.string(),
    input: z.unknown(),
    progress: z.array(stepProgress).meta({ description: 'Its steps, and then the compensations that it needs.' }),
    events: z.array(
      z.strictObject({
        version: count,
        id: z.string(),
        time: instant,
        type: z.string(),
        name: z.string(),
        by: z.string().meta({
          description:
            'Who caused it: `customer:ID`, `operator:ID`, `service:NAME`, `anonymous`, `system` or `unknown`.',
        }),
        data: z.unknown(),
        traceId,
      }),
    ),
  })
  .meta({ id: 'SagaStory' });

export type SagaSummary = z.infer<typeof summarySchema>;
export type SagaList = z.infer<typeof listSchema>;
export type SagaStory = z.infer<typeof storySchema>;
export type StepProgress = z.infer<typeof stepProgress>;
