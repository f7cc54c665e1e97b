import { contract, type EventIn } from '@tradewind/messages/contract.ts';
import { z } from 'zod';
import { ownerSchema, wireMessage } from '../../commands/engine-events.ts';

const step = z.string();
const stages = z.array(z.array(step));

const stepFlowSchema = z.object({
  traits: z.array(
    z.enum(['when', 'tolerated', 'each', 'date', 'child', 'branch', 'repeat', 'check', 'reply', 'match', 'cutoff']),
  ),
  atOnce: z.int().optional().meta({ description: 'For a list: the most items that are sent and not answered.' }),
  ifTrue: z.array(step).optional().meta({ description: 'For a branch: the steps that run if its condition holds.' }),
  ifFalse: z.array(step).optional(),
  atMost: z.int().optional().meta({ description: 'For a repeat: the most rounds.' }),
  within: step.optional().meta({ description: 'The repeat that the step is part of.' }),
});

/** What sets a step apart from one that runs once, always, and cancels the saga if it fails. */
export type StepFlow = z.infer<typeof stepFlowSchema>;
export type Trait = StepFlow['traits'][number];

const parentSchema = z.object({
  saga: z.string(),
  id: z.string(),
  step,
  holds: z.boolean().meta({ description: 'Whether the child is confirmed only when its parent is.' }),
});

/** The saga that has started another one as its child, in the same service. */
export type Parent = z.infer<typeof parentSchema>;

const decisionSchema = z.object({
  holds: z.boolean().meta({ description: "The value of the step's condition; true if it has none." }),
  items: z.array(z.string()).optional().meta({ description: 'The keys of the items of a list.' }),
  children: z.array(z.string()).optional().meta({ description: 'The ids of the child sagas, one for each item.' }),
  dueAt: z.number().optional().meta({ description: 'The end of a wait, in epoch milliseconds.' }),
  from: z.string().optional().meta({ description: 'The id of the user whose reply the step waits for.' }),
  ignores: z
    .object({ steps: z.array(step), before: z.number() })
    .optional()
    .meta({ description: 'For a further round: the waits that no earlier event ends, and when the round began.' }),
});

/** What the functions of a declaration have said about a step, when the saga reached it. */
export type Decision = z.infer<typeof decisionSchema>;

const byHandSchema = z
  .object({ action: z.enum(['skipped', 'answered']), by: z.string(), reason: z.string() })
  .meta({ description: 'Set if an operator has ended the step. Its service has then published no such answer.' });

/** Who has ended a step by hand, and why. */
export type ByHand = z.infer<typeof byHandSchema>;

const placeSchema = z.object({ stream: z.string(), version: z.int() });

/** Where an event stands in its stream. */
export type Place = z.infer<typeof placeSchema>;

const sentSchema = z.object({
  step,
  known: z.int().meta({ description: 'How many steps were done when this one was sent.' }),
  command: wireMessage.optional(),
  undo: wireMessage.optional(),
});

/** What the `data` functions of a step and of its undo gave when the step was first sent. */
export type Sent = z.infer<typeof sentSchema>;

const sent = z.array(sentSchema).optional().meta({ description: 'The computed data of the steps that are sent now.' });

const earlySchema = z.object({
  until: z
    .number()
    .meta({ description: 'The event counts for a start that is caused by then, in epoch milliseconds.' }),
  place: placeSchema.optional().meta({ description: 'Set if the event counts only after the cause of the start.' }),
  cancels: z.object({ reason: z.string(), detail: z.string().optional() }).optional(),
});

/** An event that was read before its saga had started. */
export interface EarlyEvent {
  /** The waits that the event may end. */
  steps: string[];
  answer: z.infer<typeof wireMessage>;
  beforeStart: z.infer<typeof earlySchema>;
}

const planSchema = z.object({
  steps: stages.meta({ description: 'Until the saga is confirmed. The steps of one list run side by side.' }),
  afterwards: stages.meta({ description: 'After that. These steps cannot cancel the saga.' }),
  undo: z.record(step, step).meta({ description: 'The compensation of each step that has one.' }),
  flow: z.record(step, stepFlowSchema).optional().meta({ description: 'Absent if the saga is a straight line.' }),
});

/** The steps of one saga, by name. */
export type Plan = z.infer<typeof planSchema>;

/**
 * The events in which the engine stores any saga's progress. Step names and reasons are free strings, since each system
 * has its own.
 */
export const engine = contract('engine', {
  events: {
    SagaStarted: {
      schema: z.object({
        input: wireMessage,
        plan: planSchema,
        parent: parentSchema.optional(),
        owner: ownerSchema.optional().meta({ description: 'The customer who has started it on a route with `owner`.' }),
        since: z.number().optional().meta({ description: 'For a saga with children: when its start was caused.' }),
        sent,
      }),
      summary: 'A saga has started. It keeps these steps, whatever is deployed later.',
    },
    SagaStepDecided: {
      schema: decisionSchema.extend({ step, sent }),
      summary: 'The saga has reached a step, and has decided whether it runs, for which items, or until when.',
    },
    SagaStepDone: {
      schema: z.object({ step, answer: wireMessage.optional(), byHand: byHandSchema.optional(), sent }),
      summary: 'A step, or a compensation, is done.',
    },
    SagaStepTolerated: {
      schema: z.object({
        step,
        answer: wireMessage.optional(),
        reason: z.string().optional(),
        byHand: byHandSchema.optional(),
        sent,
      }),
      summary: 'A step has failed in a way that the saga tolerates. It had no effect, and is not undone.',
    },
    SagaEventKept: {
      schema: z.object({ steps: z.array(step), answer: wireMessage, beforeStart: earlySchema.optional() }),
      summary: 'An event has come early. It ends the first of these steps that the saga reaches.',
    },
    SagaStepResent: {
      schema: z.object({ step, attempt: z.int().min(2) }),
      summary: 'No answer came in time, and the same command was sent again under the same id.',
    },
    SagaCompensating: {
      schema: z.object({ reason: z.string(), detail: z.string().optional(), steps: z.array(step) }),
      summary: 'The saga is cancelled. These compensations follow, in this order.',
    },
    SagaCompensationFailed: {
      schema: z.object({ step, detail: z.string() }),
      summary: 'A step that must be done was rejected. Somebody must fix the cause, then resume the saga.',
    },
    SagaResumed: {
      schema: z.object({ step, by: z.string(), sent }),
      summary: 'An operator had that step tried again.',
    },
    SagaEnded: {
      schema: z.object({ outcome: z.enum(['confirmed', 'cancelled']) }),
      summary: 'Nothing is left to do.',
    },
  },
});

export type EngineEvent = EventIn<typeof engine>;

/** The events of a saga that is no straight line. */
export type FlowEvent = Extract<EngineEvent, { type: 'SagaStepDecided' | 'SagaStepTolerated' | 'SagaEventKept' }>;

/** The events that any saga has. One with a custom format has no others. */
export type SagaEvent = Exclude<EngineEvent, FlowEvent>;

/** Whether steps may be sent after an event, so that it can note their data. */
export function carriesSent({ type }: EngineEvent): boolean {
  return ['SagaStarted', 'SagaStepDecided', 'SagaStepDone', 'SagaStepTolerated', 'SagaResumed'].includes(type);
}

/** Returns the step that an operator has ended by this event, if that is the case. */
export function endedByHand({ type, data }: EngineEvent): (ByHand & { step: string }) | undefined {
  if (type !== 'SagaStepDone' && type !== 'SagaStepTolerated') return undefined;
  return data.byHand && { step: data.step, ...data.byHand };
}

/** Whether a stored event of a saga's stream is one that was kept, which may lie before the saga's start. */
export function isKeptEvent({ type }: { type: string }): boolean {
  return type.startsWith(`${engine.events.SagaEventKept.definition.type}.`);
}
