import { nameOf } from '@tradewind/messages/contract.ts';
import type { SagaOutline, StepOutline, TimeLimit } from '../parts/outline-types.ts';
import { hasDeadline } from './deadlines/limits.ts';
import type { SagaDefinition, StepDefinition, Trigger } from './definition.ts';
import type { Plan, Trait } from './domain/events.ts';
import { flowOf, hasTrait } from './domain/flow.ts';
import { isPivot } from './lasting-effects.ts';
import { answersTo } from './needs.ts';

/** Describes the steps that a new saga gets, as JSON for the console. */
export function sagaOutline({ contract, title: name, plan, steps, triggers }: SagaDefinition): SagaOutline {
  const describe = (stepName: string | undefined): StepOutline[] => {
    const step = steps.get(stepName ?? '');
    if (!step || step.kind === 'parent') return [];
    const [undo] = describe(plan.undo[step.name]);
    const { timeoutMs } = step;
    const kind = step.kind === 'reply' ? 'event' : step.kind;
    const [notes, blocks] = [notesOf(step, plan), blocksOf(step.name, plan)];
    return [
      {
        name: step.name,
        kind,
        ...messagesOf(step),
        ...(timeoutMs !== undefined && { timeoutMs }),
        ...(notes.length > 0 && { notes }),
        ...(blocks.length > 0 && { blocks }),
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
    limits: limitsOf({ plan, steps }),
  };
}

/** Compensations are left out, since they are sent until they are done. */
function limitsOf({ plan, steps }: Pick<SagaDefinition, 'plan' | 'steps'>): TimeLimit[] {
  const planned = [...plan.steps, ...plan.afterwards].flat().flatMap((name) => steps.get(name) ?? []);
  return planned.flatMap((step) => limitsOfStep(step, hasTrait(plan, step.name, 'tolerated')));
}

function limitsOfStep(step: StepDefinition, isTolerated: boolean): TimeLimit[] {
  const own = { step: step.name, ...(step.timeoutMs !== undefined && { timeoutMs: step.timeoutMs }) };
  if (step.kind === 'child')
    return limitsOf(step.saga.definition).map((limit) => ({
      child: step.saga.definition.title,
      ...limit,
      ...(isTolerated && limit.outcome === 'cancelled' && { outcome: 'child-cancelled' }),
    }));
  // A command tolerates only rejections, and no timeout.
  if (step.kind === 'command')
    return step.afterwards || step.attempts === Infinity
      ? []
      : [{ ...own, attempts: step.attempts, outcome: 'cancelled' }];
  return hasDeadline(step) ? [{ ...own, outcome: isTolerated ? 'goes-on' : 'cancelled' }] : [];
}

function notesOf(step: StepDefinition, plan: Plan): string[] {
  const { traits, atOnce, atMost } = flowOf(plan, step.name);
  const tolerated = step.kind === 'command' ? step.tolerated?.map(({ type }) => type).join(', ') : undefined;
  const notes: Record<Trait, string> = {
    when: 'on a condition',
    tolerated: `goes on ${tolerated ? `after ${tolerated}` : 'if it fails'}`,
    each: `for each item, ${atOnce} at once`,
    date: `for a computed ${step.due?.returns}`,
    child: `${step.undoes ? 'cancels' : 'runs'} the saga ${step.kind === 'child' ? step.saga.definition.title : ''}`,
    branch: 'chooses a branch',
    repeat: `goes back, for ${atMost} rounds at most`,
    check: 'may cancel the saga',
    reply: "a person's reply",
    match: 'only if it matches',
    cutoff: 'callers can no longer cancel',
  };
  const others = step.kind === 'command' ? [] : answersTo(step).slice(1);
  const pivot = isPivot(step) ? ['the pivot'] : [];
  return [...others.map(({ type }) => `or ${type}`), ...traits.map((trait) => notes[trait]), ...pivot];
}

function blocksOf(step: string, plan: Plan): NonNullable<StepOutline['blocks']> {
  const order = [...plan.steps, ...plan.afterwards].flat();
  const { within } = flowOf(plan, step);
  const branches = order.flatMap((name) => {
    const { ifTrue = [], ifFalse = [] } = flowOf(plan, name);
    const arm = ifTrue.includes(step) ? 'then' : 'otherwise';
    return [...ifTrue, ...ifFalse].includes(step) ? [{ name, arm } as const] : [];
  });
  if (within === undefined || !order.includes(step)) return branches;
  const inner = branches.filter(({ name }) => flowOf(plan, name).within === within);
  return [...branches.filter((each) => !inner.includes(each)), { name: within, arm: 'round' }, ...inner];
}

function messagesOf(step: StepDefinition): Pick<StepOutline, 'message' | 'done' | 'rejected'> {
  const [message] = step.kind === 'command' ? [step.send] : answersTo(step);
  if (!message) return { done: [], rejected: [] };
  const { service, type: name } = message;
  const { done = [], rejected = [] } = step.kind === 'command' ? step : {};
  return { message: { service, name }, done: done.map(({ type }) => type), rejected: rejected.map(({ type }) => type) };
}
