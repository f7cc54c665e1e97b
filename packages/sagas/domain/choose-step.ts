import { isDone, underway, type SagaState } from './state.ts';
import type { SagaInput, SagaRules } from './transition.ts';

/** An input that ends a step. */
export type StepInput = Extract<SagaInput, { type: 'done' | 'rejected' }>;

/** An input that changes no saga, since no step has an empty name. */
export const NO_STEP: StepInput = { type: 'done', step: '' };

/**
 * Chooses the step that an event ends, among several that wait for its type: the first that is pending, or else the
 * first `waitFor` that is still to come.
 */
export function chooseStep(rivals: readonly StepInput[], state: SagaState, ruleOf: SagaRules['ruleOf']): StepInput {
  const saga = underway(state);
  if (!saga) return NO_STEP;
  const inputsOf = (steps: string[]) => steps.flatMap((name) => rivals.filter(({ step }) => step === name));
  const [pending] = inputsOf(saga.pending.map(({ step }) => step));
  const early = inputsOf(saga.stages.flat()).find(({ step }) => !isDone(saga, step) && ruleOf(step).kind === 'event');
  return pending ?? early ?? NO_STEP;
}
