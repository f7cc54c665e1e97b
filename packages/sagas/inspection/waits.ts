import { nameOf } from '@tradewind/messages/contract.ts';
import type { SagaDefinition, StepDefinition } from '../definition.ts';
import { baseOf } from '../domain/instance.ts';
import { childOf, itemKeyOf, type SagaState, type Underway } from '../domain/state.ts';
import { findStep } from '../find-step.ts';
import { answersTo } from '../needs.ts';
import type { TimerData } from '../runtime/timer.ts';
import type { Wait } from './schemas.ts';

/**
 * Says what a saga waits for, at each step that it is at.
 * @param timer the data of the saga's timer, which knows when each wait ends.
 */
export function waitsOf(saga: SagaState, steps: SagaDefinition['steps'], timer: TimerData = {}): Wait[] {
  if (saga.status === 'compensation-failed')
    return [{ step: saga.step, for: 'operator', ...itemOf(saga.halted, saga.step) }];
  if (!('pending' in saga)) return [];
  return saga.pending.map(({ step, attempt }): Wait => {
    const declared = findStep(steps, step);
    if (declared?.kind === 'parent') return { step, for: 'parent', saga: `${saga.parent?.saga} ${saga.parent?.id}` };
    const found = { step, ...itemOf(saga, step) };
    if (declared?.kind === 'child')
      return { ...found, for: 'child', saga: `${declared.saga.definition.title} ${childOf(saga, step)}` };
    const dueAt = timer.awaited?.find((each) => each.step === baseOf(step) && each.attempt === attempt)?.dueAt;
    return {
      ...found,
      ...reasonOf(declared, attempt, dueAt === undefined ? {} : { until: new Date(dueAt).toISOString() }),
    };
  });
}

function itemOf(saga: Underway, step: string): Pick<Wait, 'item'> {
  const item = itemKeyOf(saga, step);
  return item === undefined ? {} : { item };
}

function reasonOf(step: StepDefinition | undefined, attempt: number, until: Pick<Wait, 'until'>): Omit<Wait, 'step'> {
  switch (step?.kind) {
    case 'command':
      return { for: 'answer', message: nameOf(step.send), attempt, ...until };
    case 'event': {
      // The timer of a wait without a timeout only keeps the saga counted.
      const hasDeadline = (step.timeoutMs ?? step.due) !== undefined;
      return { for: 'event', message: answersTo(step).map(nameOf).join(' or '), ...(hasDeadline && until) };
    }
    case 'time':
      return { for: 'time', ...until };
    default:
      return { for: 'unknown' };
  }
}
