import { readDuration } from '@tradewind/messages/duration.ts';
import { baseOf } from '../domain/instance.ts';
import type { SagaFilter, SagaSummary } from './schemas.ts';

/** Whether a saga meets all conditions of a filter. */
export function matches(saga: SagaSummary, { step, reason, olderThan, newerThan }: SagaFilter, now: number): boolean {
  const ageMs = now - Date.parse(saga.since ?? saga.updatedAt);
  const texts = [saga.reason, saga.detail, saga.failure?.detail];
  const conditions = [
    step === undefined || (saga.stoppedAt ?? saga.steps).some((each) => each === step || baseOf(each) === step),
    reason === undefined || texts.some((text) => text?.toLowerCase().includes(reason.toLowerCase())),
    olderThan === undefined || ageMs >= Number(readDuration(olderThan)),
    newerThan === undefined || ageMs < Number(readDuration(newerThan)),
  ];
  return conditions.every(Boolean);
}
