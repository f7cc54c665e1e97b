/** How far a saga is. `waiting`: for a time or an outside event, so that nothing of it is in flight. */
export type SagaProgress = 'ended' | 'waiting' | 'in-flight';

/** The progress of two sagas together. If one of them waits, it is of no use to wait for the other. */
export function slower(a: SagaProgress | undefined, b: SagaProgress | undefined): SagaProgress {
  if (a === 'waiting' || b === 'waiting') return 'waiting';
  return a === 'in-flight' || b === 'in-flight' ? 'in-flight' : 'ended';
}
