import type { EventOf, SagaEvent } from '@tradewind/contracts/catalogue.ts';
import { sagaStep } from '@tradewind/contracts/saga-events.ts';
import type { SagaState } from './order-view.ts';

type Step = EventOf<'SagaStepDone'>['data']['step'];

/** For each saga step, the saga's state while the step runs, and the text that describes the step in an audit trail. */
export const sagaSteps: Record<Step, { state: SagaState; text: string }> = {
  'reserve-credit': { state: 'reserving-credit', text: 'reserving credit' },
  'reserve-stock': { state: 'reserving-stock', text: 'reserving stock' },
  'take-payment': { state: 'taking-payment', text: 'taking the payment' },
  'use-credit': { state: 'completing', text: 'using the credit' },
  'sell-stock': { state: 'completing', text: 'selling the stock' },
  'refund-payment': { state: 'compensating', text: 'refunding the payment' },
  'release-stock': { state: 'compensating', text: 'releasing the stock' },
  'release-credit': { state: 'compensating', text: 'releasing the credit' },
};

/** Returns the state of a saga after another event. A late answer does not move a compensating saga forward. */
export function evolveSagaState(before: SagaState | undefined, event: SagaEvent): SagaState {
  switch (event.type) {
    case 'SagaStarted':
      return 'reserving-credit';
    case 'SagaStepDone':
      return stepDone(before ?? 'reserving-credit', event.data.step);
    case 'SagaStepResent':
      return before ?? sagaSteps[event.data.step].state;
    case 'SagaCompensating':
      return 'compensating';
    case 'SagaParked':
      return 'compensation-failed';
    case 'SagaResumed':
      return sagaSteps[event.data.step].state;
    case 'SagaEnded':
      return 'ended';
  }
}

/**
 * Returns a saga's state after a completed step. A failed compensation may be reported as done after all, and the saga
 * then goes on.
 */
function stepDone(before: SagaState, step: Step): SagaState {
  if (before === 'compensation-failed') return sagaSteps[step].state === 'compensating' ? 'compensating' : before;
  return before === 'compensating' || before === 'ended' ? before : (stateAfter(step) ?? before);
}

/**
 * Returns the state that follows a step.
 * @returns undefined after the last step, and after a compensation
 */
function stateAfter(step: Step): SagaState | undefined {
  const steps: readonly Step[] = sagaStep.options;
  const next = steps.includes(step) ? steps[steps.indexOf(step) + 1] : undefined;
  return next && sagaSteps[next].state;
}
