import { names } from './instance.ts';
import type { PendingStep, SagaState } from './state.ts';
import { compensationOf, type SagaInput, type Transition } from './transition.ts';

/** A step that had no answer when its saga was cancelled. */
export interface AbandonedStep extends PendingStep {
  hasUndo: boolean;
}

/**
 * Lists the steps that a transition abandons by cancelling its saga. A step whose compensation is sent in the same
 * transition is left out, since that keeps its command from beginning.
 */
export function abandonedSteps(input: SagaInput, before: SagaState, result: Transition): AbandonedStep[] {
  if (before.status !== 'running' || result.conclusion?.outcome !== 'cancelled') return [];
  const ended = result.events.flatMap(({ type, data }) =>
    type === 'SagaStepDone' || type === 'SagaStepTolerated' ? data.step : [],
  );
  const rejected = input.type === 'rejected' ? before.pending.find(({ step }) => names(input.step, step)) : undefined;
  return before.pending.flatMap((pending) => {
    const undo = compensationOf(before.plan, pending.step);
    const isSettled =
      pending === rejected || ended.includes(pending.step) || result.asked.some(({ step }) => step === undo);
    return isSettled ? [] : [{ ...pending, hasUndo: undo !== undefined }];
  });
}
