import { nameOf } from '@tradewind/messages/contract.ts';
import type { SagaDefinition, StepDefinition } from '../definition.ts';
import { pendingSteps, type SagaState } from '../domain/state.ts';
import type { TimerData } from '../runtime/timer.ts';
import type { Wait } from './schemas.ts';

/** Returns a step's declared name, without the item or round that a saga's state may add: `hold.3`, `charge~1`. */
export function declaredName(step: string): string {
  return step.replace(/[.~].*/s, '');
}

/**
 * Says what a saga waits for, at each step that it is at.
 * @param timer the data of the saga's timer, which knows when each wait ends.
 */
export function waitsOf(saga: SagaState, steps: SagaDefinition['steps'], timer: TimerData = {}): Wait[] {
  if (saga.status === 'compensation-failed') return [{ step: saga.step, for: 'operator' }];
  return pendingSteps(saga).map(({ step, attempt }) => {
    const dueAt = timer.awaited?.find((each) => each.step === step && each.attempt === attempt)?.dueAt;
    const until = dueAt === undefined ? {} : { until: new Date(dueAt).toISOString() };
    return { step, ...reasonOf(steps.get(declaredName(step)), attempt, until) };
  });
}

function reasonOf(step: StepDefinition | undefined, attempt: number, until: Pick<Wait, 'until'>): Omit<Wait, 'step'> {
  switch (step?.kind) {
    case 'command':
      return { for: 'answer', message: nameOf(step.send), attempt, ...until };
    case 'event':
      // The timer of a wait without a timeout only keeps the saga counted.
      return { for: 'event', message: nameOf(step.event), ...(step.timeoutMs !== undefined && until) };
    case 'time':
      return { for: 'time', ...until };
    default:
      return { for: 'unknown' };
  }
}
