import type { SagaOutline, StepOutline } from '@tradewind/declaration/outline-types.ts';
import { nameOf } from '@tradewind/messages/contract.ts';
import type { SagaDefinition, StepDefinition, Trigger } from './definition.ts';

/** Describes the steps that a new saga gets, as JSON for the console. */
export function sagaOutline({ contract, title: name, plan, steps, triggers }: SagaDefinition): SagaOutline {
  const describe = (stepName: string | undefined): StepOutline[] => {
    const step = steps.get(stepName ?? '');
    if (!step) return [];
    const [undo] = describe(plan.undo[step.name]);
    const { kind, timeoutMs } = step;
    return [
      {
        name: step.name,
        kind,
        ...messagesOf(step),
        ...(timeoutMs !== undefined && { timeoutMs }),
        ...(undo && { undo }),
      },
    ];
  };
  const eventsThat = (type: Trigger['type']) =>
    triggers.filter((trigger) => trigger.type === type).map(({ event }) => nameOf(event));
  return {
    kind: 'saga',
    service: contract.service,
    name,
    steps: plan.steps.map((stage) => stage.flatMap(describe)),
    afterwards: plan.afterwards.map((stage) => stage.flatMap(describe)),
    startsOn: eventsThat('start'),
    cancelsOn: eventsThat('cancel'),
  };
}

function messagesOf(step: StepDefinition): Pick<StepOutline, 'message' | 'done' | 'rejected'> {
  if (step.kind === 'time') return { done: [], rejected: [] };
  const { service, type: name } = step.kind === 'command' ? step.send : step.event;
  const { done = [], rejected = [] } = step.kind === 'command' ? step : {};
  return { message: { service, name }, done: done.map(({ type }) => type), rejected: rejected.map(({ type }) => type) };
}
