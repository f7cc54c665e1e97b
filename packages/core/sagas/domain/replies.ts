import { hasTrait } from './flow.ts';
import { baseOf } from './instance.ts';
import { decisionOf, itemKeyOf, underway, type SagaState } from './state.ts';

/** An instance of a step that waits for a reply. */
export interface OpenRequest {
  instance: string;
  /** The only user whose reply counts, if the step has named one. */
  from: string | undefined;
  /** The key of the instance's item, if the step has a list. */
  item: string | undefined;
}

/**
 * Lists the instances of these steps that take a reply at this time. A deadline counts from its stored time on, even if
 * the saga's timer has not been handled yet.
 */
export function openRequestsOf(state: SagaState, steps: readonly { name: string }[], now: number): OpenRequest[] {
  const saga = underway(state);
  if (!saga) return [];
  return saga.pending.flatMap(({ step: instance }) => {
    if (!steps.some(({ name }) => name === baseOf(instance)) || !hasTrait(saga.plan, instance, 'reply')) return [];
    const { from, dueAt = Infinity } = decisionOf(saga, instance) ?? {};
    return now < dueAt ? { instance, from, item: itemKeyOf(saga, instance) } : [];
  });
}
