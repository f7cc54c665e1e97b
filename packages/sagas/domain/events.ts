import { wireMessage } from '@tradewind/declaration/commands/engine-events.ts';
import { contract, type EventIn } from '@tradewind/messages/contract.ts';
import { z } from 'zod';

const step = z.string();
const stages = z.array(z.array(step));

const planSchema = z.object({
  steps: stages.meta({ description: 'Until the saga is confirmed. The steps of one list run side by side.' }),
  afterwards: stages.meta({ description: 'After that. These steps cannot cancel the saga.' }),
  undo: z.record(step, step).meta({ description: 'The compensation of each step that has one.' }),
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
      schema: z.object({ input: wireMessage, plan: planSchema }),
      summary: 'A saga has started. It keeps these steps, whatever is deployed later.',
    },
    SagaStepDone: {
      schema: z.object({ step, answer: wireMessage.optional() }),
      summary: 'A step, or a compensation, is done.',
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
    SagaResumed: { schema: z.object({ step, by: z.string() }), summary: 'An operator had that step tried again.' },
    SagaEnded: {
      schema: z.object({ outcome: z.enum(['confirmed', 'cancelled']) }),
      summary: 'Nothing is left to do.',
    },
  },
});

export type SagaEvent = EventIn<typeof engine>;

/** Wraps data as version 1 of a saga's input, for a custom format that reads it from its own event. */
export function firstInput(data: unknown): z.infer<typeof wireMessage> {
  return { type: 'tradewind.engine.saga-input.v1', data };
}
