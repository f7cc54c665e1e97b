import { traceFields } from '@tradewind/chassis/log-fields.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { ByHand } from '../domain/events.ts';
import { cancellationOf, stepsAt, type SagaState } from '../domain/state.ts';
import type { SagaSummary } from './schemas.ts';

/** One event in a saga's stream, with the state after it. */
export interface Moment {
  envelope: Envelope;
  /** The name of the event in its contract. */
  name: string;
  after: SagaState;
  /** Set if an operator has ended a step by the event. */
  byHand?: (ByHand & { step: string }) | undefined;
}

export function traceOf({ traceparent }: Envelope): { traceId?: string } {
  const { trace_id: traceId } = traceFields(traceparent);
  return traceId === undefined ? {} : { traceId };
}

/** Summarises a saga's current state from its history; undefined if it has not started. */
export function summarise(id: string, history: readonly Moment[]): SagaSummary | undefined {
  const [first, last] = [history.find(({ after }) => after.status !== 'absent'), history.at(-1)];
  if (!first || !last || last.after.status === 'absent') return undefined;
  const saga = last.after;
  return {
    id,
    state: saga.status === 'ended' ? saga.outcome : saga.status,
    steps: stepsAt(saga),
    ...(saga.status === 'ended' && saga.outcome === 'cancelled' && { stoppedAt: stoppedAt(history) }),
    since: reachedAt(history, saga),
    startedAt: first.envelope.time,
    updatedAt: last.envelope.time,
    ...cancellationOf(saga),
    ...(saga.status === 'compensation-failed' && {
      failure: { step: saga.step, detail: saga.detail, since: failedSince(history) },
    }),
    ...traceOf(first.envelope),
  };
}

function stoppedAt(history: readonly Moment[]): string[] {
  const before = history.findLast(({ after }) => after.status === 'running');
  return before ? stepsAt(before.after) : [];
}

/** Returns when a saga got its status and the oldest of the steps that it is at. */
function reachedAt(history: readonly Moment[], saga: SagaState): string {
  const steps = new Set(stepsAt(saga));
  const isThere = ({ after }: Moment) =>
    after.status === saga.status && (steps.size === 0 || stepsAt(after).some((step) => steps.has(step)));
  return history[history.findLastIndex((moment) => !isThere(moment)) + 1]?.envelope.time ?? '';
}

function failedSince(history: readonly Moment[]): string {
  const before = history.findLastIndex(({ after }) => after.status !== 'compensation-failed');
  return history[before + 1]?.envelope.time ?? '';
}
