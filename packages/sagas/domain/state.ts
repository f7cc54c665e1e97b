import type { WireMessage } from '@tradewind/messages/codec.ts';
import type { Plan, SagaEvent } from './events.ts';

/**
 * The state of one saga. Snapshots store it, so a change of its shape needs a new schema name in `runtime/sagas.ts`.
 */
export type SagaState = { status: 'absent' } | Underway | CompensationFailed | Ended;

/**
 * A saga in progress. `running`: it may still be cancelled. `completing`: it is confirmed, and does the steps that
 * follow.
 */
export interface Underway {
  status: 'running' | 'completing' | 'compensating';
  input: WireMessage;
  plan: Plan;
  /** The stages that the saga works through: those of its plan, or its compensations. */
  stages: string[][];
  /** Steps that are done, with their answers. */
  done: { step: string; answer?: WireMessage }[];
  /** The steps of the first stage that is not done. */
  pending: PendingStep[];
  cancellation?: Cancellation;
}

/** A saga whose compensation, or a step after its confirmation, was rejected. It waits for a person to resume it. */
export interface CompensationFailed {
  status: 'compensation-failed';
  step: string;
  detail: string;
  halted: Underway;
}

export interface Ended {
  status: 'ended';
  outcome: 'confirmed' | 'cancelled';
  input?: WireMessage;
  cancellation?: Cancellation;
}

export interface Cancellation {
  reason: string;
  detail?: string;
}

export interface PendingStep {
  step: string;
  /** How often the step's command has been sent. Each attempt has the same command id. */
  attempt: number;
  /** How often a person has resumed the step. Each resumption gets a new command id. */
  resumed: number;
}

export const absent: SagaState = { status: 'absent' };

/** Steps that the saga waits for. */
export function pendingSteps(saga: SagaState): PendingStep[] {
  return 'pending' in saga ? saga.pending : [];
}

/** Returns the state of a saga in progress, or the state in which a failed one continues when it is resumed. */
export function underway(saga: SagaState): Underway | undefined {
  if (saga.status === 'compensation-failed') return saga.halted;
  return 'pending' in saga ? saga : undefined;
}

/** Returns the outcome of a saga, as soon as it is decided. */
export function outcomeOf(state: SagaState): 'confirmed' | 'cancelled' | undefined {
  if (state.status === 'ended') return state.outcome;
  const status = underway(state)?.status;
  return status === 'completing' ? 'confirmed' : status === 'compensating' ? 'cancelled' : undefined;
}

/** Returns why a saga was cancelled, if it was. */
export function cancellationOf(state: SagaState): Cancellation | undefined {
  return (state.status === 'ended' ? state : underway(state))?.cancellation;
}

/** Returns the names of the steps that a saga is at, also while it waits for a person to resume it. */
export function stepsAt(state: SagaState): string[] {
  return pendingSteps(underway(state) ?? state).map(({ step }) => step);
}

export function isDone({ done }: Underway, step: string): boolean {
  return done.some((each) => each.step === step);
}

/** Applies an event to a saga's state. It never throws: an event that does not fit the state changes nothing. */
export function evolve(saga: SagaState, event: SagaEvent): SagaState {
  switch (event.type) {
    case 'SagaStarted': {
      const { input, plan } = event.data;
      return advance({
        status: 'running',
        input,
        plan,
        stages: [...plan.steps, ...plan.afterwards],
        done: [],
        pending: [],
      });
    }
    case 'SagaStepDone':
      return stepDone(saga, event.data);
    case 'SagaStepResent':
      return changePending(saga, event.data.step, (each) => ({ ...each, attempt: event.data.attempt }));
    case 'SagaCompensating':
      return compensating(saga, event.data);
    case 'SagaCompensationFailed':
      return compensationFailed(saga, event.data);
    case 'SagaResumed':
      return resumed(saga);
    case 'SagaEnded':
      return ended(saga, event.data.outcome);
  }
}

/** Begins the next stage once nothing is pending. Steps that an early event has already completed are skipped. */
function advance(saga: Underway): Underway {
  if (saga.pending.length > 0) return saga;
  const stage = saga.stages.findIndex((steps) => steps.some((step) => !isDone(saga, step)));
  const open = saga.stages[stage]?.filter((step) => !isDone(saga, step)) ?? [];
  const isConfirmed = saga.status === 'running' && (stage < 0 || stage >= saga.plan.steps.length);
  const pending = open.map((step) => ({ step, attempt: 1, resumed: 0 }));
  return { ...saga, status: isConfirmed ? 'completing' : saga.status, pending };
}

function stepDone(saga: SagaState, done: Underway['done'][number]): SagaState {
  const before = underway(saga);
  if (!before) return saga;
  const pending = before.pending.filter(({ step }) => step !== done.step);
  const after = advance({ ...before, done: [...before.done, done], pending });
  return saga.status === 'compensation-failed' && saga.step !== done.step ? { ...saga, halted: after } : after;
}

function changePending(saga: SagaState, step: string, change: (pending: PendingStep) => PendingStep): SagaState {
  if (!('pending' in saga)) return saga;
  return { ...saga, pending: saga.pending.map((each) => (each.step === step ? change(each) : each)) };
}

/**
 * Starts the compensation. A custom format may store this event twice, once in its own form, and the later one counts.
 */
function compensating(saga: SagaState, { steps, ...cancellation }: Cancellation & { steps: string[] }): SagaState {
  if (saga.status !== 'running' && saga.status !== 'compensating') return saga;
  return advance({ ...saga, status: 'compensating', cancellation, stages: steps.map((step) => [step]), pending: [] });
}

function compensationFailed(saga: SagaState, failure: { step: string; detail: string }): SagaState {
  if (saga.status !== 'compensating' && saga.status !== 'completing') return saga;
  return { status: 'compensation-failed', ...failure, halted: saga };
}

function resumed(saga: SagaState): SagaState {
  if (saga.status !== 'compensation-failed') return saga;
  return changePending(saga.halted, saga.step, (each) => ({ ...each, attempt: 1, resumed: each.resumed + 1 }));
}

function ended(saga: SagaState, outcome: Ended['outcome']): SagaState {
  const { input, cancellation } = underway(saga) ?? {};
  return { status: 'ended', outcome, ...(input && { input }), ...(cancellation && { cancellation }) };
}
