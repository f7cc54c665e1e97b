import type { SagaEvent } from '@tradewind/contracts/catalogue.ts';
import type { Decider } from '@tradewind/messages/decider.ts';
import type { CancelReason } from './order.ts';
import {
  completionSteps,
  firstStep,
  stepAfter,
  type CompensationStep,
  type CompletionStep,
  type ForwardStep,
  type SagaOrder,
  type Step,
} from './steps.ts';

/**
 * How far the saga of one order is. `attempt` counts how often the saga asked for the step in flight. Snapshots store
 * this: another shape needs another schema in `sagas.ts`.
 */
export type Saga = { status: 'absent' } | SagaInProgress | { status: 'ended'; outcome: 'confirmed' | 'cancelled' };

export type SagaInProgress = Running | Confirming | Compensating | CompensationFailed;

export interface Running {
  status: 'running';
  terms: SagaOrder;
  step: ForwardStep;
  attempt: number;
}

export interface Confirming {
  status: 'confirming';
  terms: SagaOrder;
  /** What is still to be done, all of it in flight. */
  steps: { step: CompletionStep; attempt: number }[];
}

export interface Compensating {
  status: 'compensating';
  terms: SagaOrder;
  reason: CancelReason;
  /** What is still to be undone; the first is in flight. */
  steps: CompensationStep[];
  attempt: number;
  /** How often an operator had the step in flight tried again. */
  resumed: number;
}

export interface CompensationFailed extends Omit<Compensating, 'status' | 'attempt'> {
  status: 'parked';
  detail: string;
}

/** A command without an answer so far. */
export interface PendingCommand {
  step: Step;
  attempt: number;
  /**
   * `order:step`. Another attempt keeps it, so that a participant handles the command once; a resumption gets its own.
   */
  commandId: string;
}

/** Commands in flight; in `compensating` and `running` there is one at a time. */
export function pendingCommands(saga: Saga): PendingCommand[] {
  switch (saga.status) {
    case 'running':
      return [{ step: saga.step, attempt: saga.attempt, commandId: commandId(saga.terms, saga.step) }];
    case 'confirming':
      return saga.steps.map((each) => ({ ...each, commandId: commandId(saga.terms, each.step) }));
    case 'compensating':
      return saga.steps
        .slice(0, 1)
        .map((step) => ({ step, attempt: saga.attempt, commandId: commandId(saga.terms, step, saga.resumed) }));
    default:
      return [];
  }
}

function commandId({ orderId }: SagaOrder, step: Step, resumed = 0): string {
  return resumed === 0 ? `${orderId}:${step}` : `${orderId}:${step}:resumed-${resumed}`;
}

/** The state that events leave. Never throws; an event that does not follow from `saga` changes nothing. */
export const sagaState: Pick<Decider<never, SagaEvent, Saga>, 'evolve' | 'initial'> = {
  evolve,
  initial: { status: 'absent' },
};

function evolve(saga: Saga, event: SagaEvent): Saga {
  switch (event.type) {
    case 'SagaStarted':
      return started(saga, event.data);
    case 'SagaStepDone':
      return stepDone(saga, event.data.step);
    case 'SagaStepResent':
      return resent(saga, event.data.step, event.data.attempt);
    case 'SagaCompensating':
      return compensating(saga, event.data.reason, event.data.steps);
    case 'SagaParked':
      return compensationFailed(saga, event.data.detail);
    case 'SagaResumed':
      return resumed(saga);
    case 'SagaEnded':
      return { status: 'ended', outcome: event.data.outcome };
  }
}

function started(saga: Saga, terms: SagaOrder): Saga {
  return saga.status === 'absent' ? { status: 'running', terms, step: firstStep, attempt: 1 } : saga;
}

function stepDone(saga: Saga, step: Step): Saga {
  switch (saga.status) {
    case 'running':
      return saga.step === step ? withNextStep(saga) : saga;
    case 'confirming':
      return { ...saga, steps: saga.steps.filter((each) => each.step !== step) };
    case 'compensating':
    case 'parked': {
      const { terms, reason, steps } = saga;
      return steps[0] === step
        ? { status: 'compensating', terms, reason, steps: steps.slice(1), attempt: 1, resumed: 0 }
        : saga;
    }
    default:
      return saga;
  }
}

function withNextStep({ terms, step }: Running): Saga {
  const next = stepAfter(step);
  return next
    ? { status: 'running', terms, step: next, attempt: 1 }
    : { status: 'confirming', terms, steps: completionSteps.map((each) => ({ step: each, attempt: 1 })) };
}

function resent(saga: Saga, step: Step, attempt: number): Saga {
  switch (saga.status) {
    case 'running':
      return saga.step === step ? { ...saga, attempt } : saga;
    case 'confirming':
      return { ...saga, steps: saga.steps.map((each) => (each.step === step ? { ...each, attempt } : each)) };
    case 'compensating':
      return saga.steps[0] === step ? { ...saga, attempt } : saga;
    default:
      return saga;
  }
}

function compensating(saga: Saga, reason: CancelReason, steps: CompensationStep[]): Saga {
  return saga.status === 'running'
    ? { status: 'compensating', terms: saga.terms, reason, steps, attempt: 1, resumed: 0 }
    : saga;
}

function compensationFailed(saga: Saga, detail: string): Saga {
  if (saga.status !== 'compensating') return saga;
  const { terms, reason, steps, resumed } = saga;
  return { status: 'parked', terms, reason, steps, resumed, detail };
}

function resumed(saga: Saga): Saga {
  if (saga.status !== 'parked') return saga;
  const { terms, reason, steps, resumed } = saga;
  return { status: 'compensating', terms, reason, steps, attempt: 1, resumed: resumed + 1 };
}
