import type { CommandOf, EventName, EventOf } from '@tradewind/contracts/catalogue.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import type { commandQueues } from '@tradewind/contracts/topology.ts';
import type { CancelReason } from './order.ts';

export type Step = EventOf<'SagaStepDone'>['data']['step'];
export type CompensationStep = EventOf<'SagaCompensating'>['data']['steps'][number];
export type CompletionStep = 'use-credit' | 'sell-stock';
export type ForwardStep = Exclude<Step, CompensationStep | CompletionStep>;

/** What the saga needs to know of an order to ask participants for their part. */
export type SagaOrder = EventOf<'SagaStarted'>['data'];

export interface StepDefinition {
  /** Asks a participant for the step. */
  command(order: SagaOrder): CommandOf<keyof typeof commandQueues>;
  /** The participant's stream that the command concerns. */
  stream(order: SagaOrder): string;
  /** The participant's event that says it is done. */
  done: EventName;
  /** The participant's event that says it will not be done. */
  rejected?: EventName;
}

interface ForwardStepDefinition extends StepDefinition {
  rejected: EventName;
  /** Why the order is cancelled when the step is rejected. */
  cancelReason: CancelReason;
  /** Undoes the step; left out where it changes nothing. */
  compensation?: CompensationStep;
}

const customerStream = ({ customerId }: SagaOrder) => streamName.customer(customerId);
const reservationStream = ({ orderId }: SagaOrder) => streamName.reservation(orderId);
const paymentStream = ({ orderId }: SagaOrder) => streamName.payment(orderId);
const credit = ({ orderId, customerId, total }: SagaOrder) => ({ orderId, customerId, amount: total });
const stock = ({ orderId, lines }: SagaOrder) => ({ orderId, lines });

/**
 * What an order needs before it is confirmed, in this order: a new step is a new entry. Where a step is rejected, the
 * saga compensates those before it, last first: a declined payment releases the stock, then the credit.
 */
export const forwardSteps: Record<ForwardStep, ForwardStepDefinition> = {
  'reserve-credit': {
    command: (order) => ({ type: 'ReserveCredit', data: credit(order) }),
    stream: customerStream,
    done: 'CreditReserved',
    rejected: 'CreditRejected',
    cancelReason: 'credit-rejected',
    compensation: 'release-credit',
  },
  'reserve-stock': {
    command: (order) => ({ type: 'ReserveStock', data: stock(order) }),
    stream: reservationStream,
    done: 'StockReserved',
    rejected: 'StockRejected',
    cancelReason: 'stock-rejected',
    compensation: 'release-stock',
  },
  'take-payment': {
    command: ({ orderId, customerId, total, paymentMethod }) => ({
      type: 'TakePayment',
      data: { orderId, customerId, amount: total, paymentMethod },
    }),
    stream: paymentStream,
    done: 'PaymentTaken',
    rejected: 'PaymentDeclined',
    cancelReason: 'payment-declined',
    compensation: 'refund-payment',
  },
};

/** What follows the confirmation, at the same time. No participant can reject it: the saga asks until it is done. */
const completionDefinitions: Record<CompletionStep, StepDefinition> = {
  'use-credit': {
    command: (order) => ({ type: 'UseCredit', data: credit(order) }),
    stream: customerStream,
    done: 'CreditUsed',
  },
  'sell-stock': {
    command: (order) => ({ type: 'SellStock', data: stock(order) }),
    stream: reservationStream,
    done: 'StockSold',
  },
};

/** What undoes the steps of a cancelled order. The saga asks until it is done, or rejected: then a person must look. */
const compensationDefinitions: Record<CompensationStep, StepDefinition> = {
  'refund-payment': {
    command: ({ orderId }) => ({ type: 'RefundPayment', data: { orderId } }),
    stream: paymentStream,
    done: 'PaymentRefunded',
    rejected: 'RefundFailed',
  },
  'release-stock': {
    command: (order) => ({ type: 'ReleaseStock', data: stock(order) }),
    stream: reservationStream,
    done: 'StockReleased',
  },
  'release-credit': {
    command: (order) => ({ type: 'ReleaseCredit', data: credit(order) }),
    stream: customerStream,
    done: 'CreditReleased',
  },
};

export const steps: Record<Step, StepDefinition> = {
  ...forwardSteps,
  ...completionDefinitions,
  ...compensationDefinitions,
};

const forwardOrder = Object.keys(forwardSteps) as [ForwardStep, ...ForwardStep[]];
export const [firstStep] = forwardOrder;
export const completionSteps = Object.keys(completionDefinitions) as CompletionStep[];

export function isForwardStep(step: Step): step is ForwardStep {
  return step in forwardSteps;
}

export function isLastForwardStep(step: ForwardStep): boolean {
  return step === forwardOrder.at(-1);
}

/** @returns none after the last one */
export function stepAfter(step: ForwardStep): ForwardStep | undefined {
  return forwardOrder[forwardOrder.indexOf(step) + 1];
}

/** Undoes what was done before a step that was rejected, last first. */
export function compensationsBefore(step: ForwardStep): CompensationStep[] {
  return compensationsOf(forwardOrder.slice(0, forwardOrder.indexOf(step)));
}

/**
 * Undoes a step whose outcome is unknown, and what was done before it, last first. The participant then finds something
 * to undo, or rejects the step should it still arrive.
 */
export function compensationsThrough(step: ForwardStep): CompensationStep[] {
  return compensationsOf(forwardOrder.slice(0, forwardOrder.indexOf(step) + 1));
}

function compensationsOf(done: ForwardStep[]): CompensationStep[] {
  return done.flatMap((step) => forwardSteps[step].compensation ?? []).reverse();
}

/** The command that asks for a step, and the stream of the participant that it concerns. */
export function commandFor(step: Step, order: SagaOrder) {
  return { command: steps[step].command(order), subject: steps[step].stream(order) };
}
