import type { OrderEvent, SagaEvent } from '@tradewind/contracts/catalogue.ts';
import { fold, Refusal } from '@tradewind/messages/decider.ts';
import { order, type CancelReason, type Order, type OrderCommand } from './order.ts';
import type { SagaInput } from './saga-input.ts';
import {
  pendingCommands,
  sagaState,
  type Compensating,
  type CompensationFailed,
  type PendingCommand,
  type Running,
  type Saga,
  type SagaInProgress,
} from './saga-state.ts';
import { triggerOf, type SagaTrigger } from './saga-trigger.ts';
import {
  commandFor,
  compensationsBefore,
  compensationsThrough,
  completionSteps,
  firstStep,
  stepAfter,
  type CompensationStep,
  type Step,
} from './steps.ts';

interface Effects {
  /** Events of the saga to store. */
  events: SagaEvent[];
  /** Steps to ask participants for. */
  ask?: readonly Step[];
  /** What happens to the order. */
  order?: Exclude<OrderCommand, { type: 'PlaceOrder' }>;
}

type Transitions = {
  [Status in Saga['status']]: {
    [Type in SagaTrigger['type']]?: (
      saga: Extract<Saga, { status: Status }>,
      trigger: Extract<SagaTrigger, { type: Type }>,
    ) => Effects;
  };
};

/**
 * The process manager of an order. By state and trigger: the events to store, the steps to ask for, and what happens to
 * the order. What has no entry changes nothing. `steps.ts` lists the steps, and what undoes each.
 */
const transitions: Transitions = {
  absent: {
    'order-placed': (_, { terms }) => ({ events: [{ type: 'SagaStarted', data: terms }], ask: [firstStep] }),
  },
  running: {
    'step-done': (saga, { step }) => ({ events: [done(saga, step)], ask: nextStep(saga) }),
    'last-step-done': (saga, { step }) => ({ events: [done(saga, step)], ask: completionSteps, order: CONFIRM }),
    // Such as a declined payment: it releases the stock, then the credit.
    'step-rejected': (saga, why) => cancelAndCompensate(saga, why, compensationsBefore(saga.step)),
    'no-answer': (saga, { pending }) => askAgain(saga, pending),
    // The participant may have done the step all the same: it is compensated too.
    'out-of-attempts': (saga, why) => cancelAndCompensate(saga, why, compensationsThrough(saga.step)),
    'order-cancelled': (saga, { reason }) => compensate(saga, reason, compensationsThrough(saga.step)),
  },
  confirming: {
    'step-done': (saga, { step }) => ({ events: [done(saga, step)] }),
    'last-step-done': (saga, { step }) => ({ events: [done(saga, step), ended(saga, 'confirmed')] }),
    'no-answer': (saga, { pending }) => askAgain(saga, pending),
  },
  compensating: {
    'step-done': (saga, { step }) => ({ events: [done(saga, step)], ask: nextStep(saga) }),
    'last-step-done': (saga, { step }) => ({ events: [done(saga, step), ended(saga, 'cancelled')] }),
    'compensation-rejected': (saga, { step, detail }) => ({ events: [parked(saga, step, detail)] }),
    'no-answer': (saga, { pending }) => askAgain(saga, pending),
  },
  /** A compensation failed: an operator resumes it, or its participant reports late that it is done after all. */
  parked: {
    'step-done': (saga, { step }) => ({ events: [done(saga, step)], ask: nextStep(saga) }),
    'last-step-done': (saga, { step }) => ({ events: [done(saga, step), ended(saga, 'cancelled')] }),
    resume: (saga, { by }) => ({ events: resumed(saga, by), ask: saga.steps.slice(0, 1) }),
  },
  ended: {},
};

/** All that follows from one input: to be committed together, or not at all. */
export interface SagaTransition extends Pick<Effects, 'events' | 'order'> {
  after: Saga;
  /** Commands to send, in this order. */
  commands: StepCommand[];
  timer?: TimerChange;
}

export interface StepCommand extends ReturnType<typeof commandFor> {
  id: string;
  step: Step;
}

/** A saga has one timer: it waits for answers, or reminds of a failed compensation. */
export type TimerChange = { type: 'await'; awaited: PendingCommand[] } | { type: 'remind' } | { type: 'clear' };

/** @throws Refusal `order-unknown` · `saga-not-parked`, both on `resume` only */
export function transition(input: SagaInput, before: Saga): SagaTransition {
  const { events, ask = [], order } = effectsOf(input, before);
  const after = fold(sagaState, events, before);
  const commands = 'terms' in after ? commandsFor(ask, after) : [];
  const timer = events.length > 0 || input.type === 'timeout' ? timerChange(after, commands) : undefined;
  return { events, after, commands, ...(order && { order }), ...(timer && { timer }) };
}

function effectsOf(input: SagaInput, saga: Saga): Effects {
  const trigger = triggerOf(input, saga);
  const entry = trigger && transitions[saga.status][trigger.type];
  if (entry) return (entry as (saga: Saga, trigger: SagaTrigger) => Effects)(saga, trigger);
  if (input.type !== 'resume') return { events: [] };
  throw saga.status === 'absent'
    ? new Refusal('order-unknown', 'There is no such order.')
    : new Refusal('saga-not-parked', 'The saga of this order is not parked.');
}

function commandsFor(ask: readonly Step[], saga: SagaInProgress): StepCommand[] {
  return pendingCommands(saga)
    .filter(({ step }) => ask.includes(step))
    .map(({ step, commandId }) => ({ id: commandId, step, ...commandFor(step, saga.terms) }));
}

/** A timer that went off must not stay due. One that waits for other answers stays as it is. */
function timerChange(after: Saga, sent: StepCommand[]): TimerChange | undefined {
  if (sent.length > 0) return { type: 'await', awaited: pendingCommands(after) };
  if (after.status === 'parked') return { type: 'remind' };
  return pendingCommands(after).length === 0 ? { type: 'clear' } : undefined;
}

/** What a transition makes of the order; nothing where the order is confirmed or cancelled already. */
export function orderEvents(command: SagaTransition['order'], state: Order): OrderEvent[] {
  return command && state.status === 'placed' ? order.decide(command, state) : [];
}

const CONFIRM = { type: 'ConfirmOrder' } as const;

function cancelAndCompensate(
  saga: Running,
  { reason, detail }: { reason: CancelReason; detail?: string },
  steps: CompensationStep[],
): Effects {
  const order = { type: 'CancelOrder' as const, reason, ...(detail !== undefined && { detail }) };
  return { ...compensate(saga, reason, steps), order };
}

function compensate(saga: Running, reason: CancelReason, steps: CompensationStep[]): Effects {
  const compensating: SagaEvent = { type: 'SagaCompensating', data: { orderId: saga.terms.orderId, reason, steps } };
  return steps.length > 0
    ? { events: [compensating], ask: steps.slice(0, 1) }
    : { events: [compensating, ended(saga, 'cancelled')] };
}

/** Under the same command id, so that a participant that has it handles it once. */
function askAgain({ terms: { orderId } }: SagaInProgress, pending: PendingCommand[]): Effects {
  return {
    events: pending.map(({ step, attempt }) => ({
      type: 'SagaStepResent',
      data: { orderId, step, attempt: attempt + 1 },
    })),
    ask: pending.map(({ step }) => step),
  };
}

function nextStep(saga: Running | Compensating | CompensationFailed): Step[] {
  const next = saga.status === 'running' ? stepAfter(saga.step) : saga.steps[1];
  return next ? [next] : [];
}

function done({ terms: { orderId } }: SagaInProgress, step: Step): SagaEvent {
  return { type: 'SagaStepDone', data: { orderId, step } };
}

function ended({ terms: { orderId } }: SagaInProgress, outcome: 'confirmed' | 'cancelled'): SagaEvent {
  return { type: 'SagaEnded', data: { orderId, outcome } };
}

function parked({ terms: { orderId } }: Compensating, step: Step, detail: string): SagaEvent {
  return { type: 'SagaParked', data: { orderId, step, detail } };
}

function resumed({ terms: { orderId }, steps }: CompensationFailed, by: string): SagaEvent[] {
  return steps.slice(0, 1).map((step) => ({ type: 'SagaResumed', data: { orderId, step, by } }));
}
