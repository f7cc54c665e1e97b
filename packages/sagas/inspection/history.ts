import { traceFields } from '@tradewind/chassis/log-fields.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { cancellationOf, isDone, stepsAt, underway, type SagaState, type Underway } from '../domain/state.ts';
import type { SagaSummary, StepProgress } from './schemas.ts';

/** One event in a saga's stream, with the state after it. */
export interface Moment {
  envelope: Envelope;
  /** The name of the event in its contract. */
  name: string;
  after: SagaState;
}

export function traceOf({ traceparent }: Envelope): { traceId?: string } {
  const { trace_id: traceId } = traceFields(traceparent);
  return traceId === undefined ? {} : { traceId };
}

/** Summarises a saga's current state from its history; undefined if it has not started. */
export function summarise(id: string, history: readonly Moment[]): SagaSummary | undefined {
  const [first, last] = [history[0], history.at(-1)];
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

/** Returns the status of each step in a saga's own plan, and of each compensation that it needs. */
export function progressOf(history: readonly Moment[]): StepProgress[] {
  const known = new Map<string, StepProgress>();
  let listed: StepProgress[] = [];
  for (const { envelope, after } of history) {
    const saga = underway(after);
    if (!saga) continue;
    listed = stepsOf(saga).map(({ name, ...rest }) => {
      const before = known.get(name) ?? { name, state: 'not-started', attempts: 0, ...rest };
      const pending = saga.pending.find(({ step }) => step === name);
      const hasFailed = after.status === 'compensation-failed' && after.step === name;
      const state = hasFailed ? 'failed' : stateOf(before, saga);
      const changed = state !== before.state && { state, at: envelope.time };
      const step: StepProgress = { ...before, ...changed, attempts: pending?.attempt ?? before.attempts };
      known.set(name, step);
      return step;
    });
  }
  return listed;
}

function stepsOf({ status, plan, stages }: Underway): Pick<StepProgress, 'name' | 'undoes'>[] {
  const planned = [...plan.steps, ...plan.afterwards].flat().map((name) => ({ name }));
  if (status !== 'compensating') return planned;
  const undone = new Map(Object.entries(plan.undo).map(([step, compensation]) => [compensation, step]));
  return [...planned, ...stages.flat().map((name) => ({ name, undoes: undone.get(name) }))];
}

function stateOf({ name, state: before }: StepProgress, saga: Underway): StepProgress['state'] {
  if (isDone(saga, name)) return 'done';
  if (saga.pending.some(({ step }) => step === name)) return 'waiting';
  return before === 'waiting' ? 'stopped' : before;
}
