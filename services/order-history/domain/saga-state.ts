import type { EventOf } from '@tradewind/contracts/catalogue.ts';
import { sagaStep } from '@tradewind/contracts/saga-events.ts';

/** State of an order's saga. The first three are the steps it waits for; `completing` follows the payment. */
export const sagaStates = [
  'reserving-credit',
  'reserving-stock',
  'taking-payment',
  'completing',
  'compensating',
  'compensation-failed',
  'ended',
] as const;
export type SagaState = (typeof sagaStates)[number];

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

/**
 * Returns a saga's state after a completed step. A late answer does not move a compensating saga forward. A failed
 * compensation may be reported as done after all, and the saga then goes on.
 */
export function stepDone(before: SagaState | undefined = 'reserving-credit', step: Step): SagaState {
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
