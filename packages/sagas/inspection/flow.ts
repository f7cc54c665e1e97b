import type { SagaDefinition, StepDefinition } from '../definition.ts';
import type { DeclaredStep, SagaList } from './schemas.ts';

/** The steps that a new saga gets, as data. */
export function flowOf({ plan, steps }: SagaDefinition): SagaList['flow'] {
  const describe = (name: string): DeclaredStep[] => {
    const step = steps.get(name);
    const undo = Object.hasOwn(plan.undo, name) ? steps.get(plan.undo[name] ?? '') : undefined;
    if (!step) return [];
    return [
      {
        name,
        kind: step.kind,
        ...messageOf(step),
        ...(step.timeoutMs !== undefined && { timeoutMs: step.timeoutMs }),
        ...(undo?.kind === 'command' && {
          undo: { name: undo.name, service: undo.send.service, message: undo.send.type },
        }),
      },
    ];
  };
  const describeAll = (stages: string[][]) => stages.map((stage) => stage.flatMap(describe));
  return { steps: describeAll(plan.steps), afterwards: describeAll(plan.afterwards) };
}

function messageOf(step: StepDefinition): Pick<DeclaredStep, 'service' | 'message'> {
  if (step.kind === 'time') return {};
  const { service, type } = step.kind === 'command' ? step.send : step.event;
  return { service, message: type };
}
