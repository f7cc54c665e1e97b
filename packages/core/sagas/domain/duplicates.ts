import { underway, type SagaState } from './state.ts';
import type { SagaInput } from './transition.ts';

/**
 * Whether a message needs an inbox row, so that a second delivery changes nothing. For most messages the saga's state
 * is enough: a saga starts once, an answer cannot come before its command, and a step that the saga has left is never
 * pending again. A row is needed for a message that may come before the saga expects it, and for a rejection that halts
 * the saga, since a person can resume that step.
 * @param isOwnAnswer the message was caused by the command that this saga sent for the input's step.
 */
export function needsInbox(input: SagaInput, saga: SagaState, isOwnAnswer: boolean): boolean {
  if (input.type === 'start' || saga.status === 'ended') return false;
  if (!isOwnAnswer) return true;
  if (input.type !== 'rejected' || saga.status === 'running') return false;
  return underway(saga)?.pending.some(({ step }) => step === input.step) ?? true;
}
