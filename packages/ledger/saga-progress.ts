/**
 * A saga's progress. `waiting` means that it waits for a time or an external event, so that nothing of it is in flight.
 */
export type SagaProgress = 'ended' | 'waiting' | 'in-flight';

/** Combines the progress of two sagas. If one of them waits, there is no point in waiting for the other. */
export function slower(a: SagaProgress | undefined, b: SagaProgress | undefined): SagaProgress {
  if (a === 'waiting' || b === 'waiting') return 'waiting';
  return a === 'in-flight' || b === 'in-flight' ? 'in-flight' : 'ended';
}
