import { z } from 'zod';
import { openStates, sagaStates } from './states.ts';

export { openStates, sagaStates };

const instant = z.iso.datetime();
const count = z.int().min(0);
const traceId = z.string().optional();

const duration = z.string().regex(/^\d{1,9}(ms|s|m|h|d)$/, 'Write it as 60s, 15m, 2h or 7d');

export const filterSchema = z.strictObject({
  step: z.string().min(1).max(200).optional().meta({ description: 'One of `steps`, or of `stoppedAt`.' }),
  reason: z
    .string()
    .min(1)
    .max(200)
    .optional()
    .meta({ description: 'A text in the reason, the detail or the failure, in either case.' }),
  olderThan: duration.optional().meta({ description: 'The least time from `since` to now, such as `15m`.' }),
  newerThan: duration.optional().meta({ description: 'The most time from `since` to now.' }),
});

const waitSchema = z.strictObject({
  step: z.string(),
  for: z.enum(['answer', 'event', 'time', 'child', 'parent', 'operator', 'unknown']).meta({
    description: '`unknown`: the process that answers does not know the step.',
  }),
  message: z.string().optional().meta({ description: 'The command that is not answered, or the awaited event.' }),
  undoes: z.strictObject({ step: z.string(), message: z.string() }).optional().meta({
    description: 'For a compensation: its step with that command, which must end before it is undone.',
  }),
  attempt: count.optional(),
  command: z.strictObject({ service: z.string(), id: z.string(), undoes: z.string().optional() }).optional().meta({
    description:
      'The command that is not answered, and the one that it undoes. GET /dead-letters/SERVICE/command has its last error.',
  }),
  item: z.string().optional().meta({ description: 'The key of the item, for a step with a list.' }),
  saga: z.string().optional().meta({ description: 'The name and the id of the child or the parent.' }),
  until: instant.optional().meta({ description: 'When the wait ends or times out.' }),
});

const summarySchema = z.strictObject({
  id: z.string(),
  state: z.enum(sagaStates).meta({
    description:
      '`completing`: confirmed, and at the steps that follow. `compensation-failed`: waits for an operator. `confirmed` and `cancelled` have ended.',
  }),
  steps: z.array(z.string()).meta({ description: 'The steps that it is at.' }),
  waits: z.array(waitSchema).optional().meta({ description: 'What an open saga waits for.' }),
  stoppedAt: z
    .array(z.string())
    .optional()
    .meta({ description: 'For the state `cancelled`: the steps at which that happened.' }),
  since: instant
    .optional()
    .meta({ description: 'When it reached its step or state. A resent command does not count.' }),
  startedAt: instant,
  updatedAt: instant,
  reason: z.string().optional().meta({ description: 'Why it was cancelled.' }),
  detail: z.string().optional(),
  failure: z.strictObject({ step: z.string(), detail: z.string(), since: instant }).optional(),
  needsOperator: z.strictObject({ step: z.string(), since: instant }).optional().meta({
    description:
      'Set if a step that must be done was rejected, a command has been sent again for long without an answer, or a wait should have ended long ago.',
  }),
  traceId,
});

export const listSchema = z
  .strictObject({
    name: z.string(),
    service: z.string(),
    group: z.string().optional().meta({ description: 'Its consumer group, under whose name its events are parked.' }),
    idField: z.string(),
    stepTimeoutMs: count.optional().meta({ description: 'The `STEP_TIMEOUT_MS` of the process that answers.' }),
    counts: z.record(z.enum(openStates), count),
    needOperator: count.optional().meta({ description: 'The open sagas that have `needsOperator`, in any state.' }),
    atSteps: z.record(z.string(), count).meta({ description: 'Open sagas, by the first step that they are at.' }),
    waiting: z
      .array(
        waitSchema
          .pick({ step: true, for: true, message: true, undoes: true })
          .extend({ sagas: count, since: instant }),
      )
      .optional()
      .meta({ description: 'What the sagas at each step wait for, and since when the oldest has.' }),
    timedOut: z
      .array(waitSchema.pick({ step: true, for: true }).extend({ sagas: count, lastAt: instant }))
      .optional()
      .meta({
        description: 'The sagas that a timeout has cancelled, by step.',
      }),
    complete: z.boolean().meta({ description: 'False where more may be open than are counted.' }),
    ended: z.strictObject({ confirmed: count, cancelled: count, complete: z.boolean() }).optional(),
    sagas: z.array(summarySchema),
    nextCursor: z.string().optional().meta({ description: 'Absent on the last page. An earlier page may be empty.' }),
  })
  .meta({ id: 'SagaList' });

const stepProgress = z.strictObject({
  name: z.string(),
  state: z.enum(['not-started', 'waiting', 'done', 'skipped', 'tolerated', 'stopped', 'failed']).meta({
    description:
      '`skipped`, `tolerated`: the saga has gone past the step without its effect. `stopped`: the saga was cancelled at this step. `failed`: the step waits for an operator.',
  }),
  byHand: z
    .enum(['skipped', 'answered'])
    .optional()
    .meta({ description: 'Set if an operator has ended the step, or one of its items.' }),
  attempts: count,
  at: instant.optional().meta({ description: 'When it got this state.' }),
  undoes: z.string().optional(),
  round: count.optional().meta({ description: 'The last round in which it began, inside a repeat.' }),
  items: z.strictObject({ done: count, all: count }).optional(),
});

const possibleAnswer = z.strictObject({
  event: z.string(),
  means: z.enum(['done', 'tolerated', 'rejected']),
  fields: z.array(z.string()),
});

const mendableStep = z.strictObject({
  step: z.string(),
  item: z.string().optional(),
  answers: z.array(possibleAnswer),
});

const endedByHand = z.strictObject({
  step: z.string(),
  action: z.enum(['skipped', 'answered']),
  by: z.string(),
  reason: z.string(),
  at: instant,
});

export const storySchema = summarySchema
  .extend({
    name: z.string(),
    group: listSchema.shape.group,
    input: z.unknown(),
    progress: z.array(stepProgress).meta({ description: 'Its steps, and then the compensations that it needs.' }),
    mendable: z
      .array(mendableStep)
      .optional()
      .meta({ description: 'The steps that an operator can end by hand now, with the answers that each takes.' }),
    byHand: z.array(endedByHand).optional().meta({ description: 'The steps that operators have ended by hand.' }),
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
        roles: z
          .array(z.string())
          .optional()
          .meta({ description: "The roles of the system's own that the caller had." }),
        data: z.unknown(),
        traceId,
      }),
    ),
  })
  .meta({ id: 'SagaStory' });

export const interventionResultSchema = z
  .strictObject({
    sagas: z.array(summarySchema).meta({ description: 'Those that were changed, or would be, as they were before.' }),
    skipped: z.array(z.strictObject({ id: z.string(), why: z.string() })),
    nextCursor: z
      .string()
      .optional()
      .meta({ description: 'Send the request again with this cursor, until there is none.' }),
    progress: z.strictObject({ searched: z.number(), of: z.number().optional() }).optional().meta({
      description:
        'With `nextCursor`: the open sagas that this request has searched. The first answer also says how many there are.',
    }),
  })
  .meta({ id: 'SagaIntervention' });

export type SagaFilter = z.infer<typeof filterSchema>;
export type PossibleAnswer = z.infer<typeof possibleAnswer>;
export type Wait = z.infer<typeof waitSchema>;
export type InterventionResult = z.infer<typeof interventionResultSchema>;
export type SagaSummary = z.infer<typeof summarySchema>;
export type SagaList = z.infer<typeof listSchema>;
export type SagaStory = z.infer<typeof storySchema>;
export type StepProgress = z.infer<typeof stepProgress>;
