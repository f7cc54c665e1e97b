/**
 * A saga's progress. `waiting` means that it waits for a time or an external event, so that nothing of it is in flight.
 */
export type SagaProgress = 'ended' | 'waiting' | 'in-flight';

/** Combines the progress of two sagas. `waiting` wins, since the pair will not settle soon even if the other ends. */
export function slower(a: SagaProgress | undefined, b: SagaProgress | undefined): SagaProgress {
  if (a === 'waiting' || b === 'waiting') return 'waiting';
  return a === 'in-flight' || b === 'in-flight' ? 'in-flight' : 'ended';
}
