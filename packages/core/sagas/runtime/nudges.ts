import type { Timer } from '@tradewind/event-store/port.ts';
import type { SagaDefinition } from '../definition.ts';
import { childOf, isHeld, parentOf, underway, type SagaState } from '../domain/state.ts';
import type { Transition } from '../domain/transition.ts';
import type { TimerData } from '../timer.ts';
import type { SagaCommands } from './commands.ts';

/**
 * A nudge makes sagas look at their parent and their children. It is a timer that is due at once, and is committed with
 * the change that the others must see, so that a crash loses none.
 */
export interface Nudge {
  saga: string;
  ids: string[];
  /** The ids of the children to look at. Default: all that the saga waits for. */
  about?: string[];
}

interface Changed {
  definition: SagaDefinition;
  commands: SagaCommands;
  id: string;
  before: SagaState;
  result: Transition;
}

/** Returns the nudges for a transition: it may have asked children, have confirmed them, or have news for a parent. */
export function nudgesOf(changed: Changed): Nudge[] {
  const { id, before, result } = changed;
  const parent = parentOf(result.after);
  const settles = (state: SagaState) => (isHeld(state) ? 'held' : state.status === 'ended');
  const hasNews = parent && settles(result.after) && settles(result.after) !== settles(before);
  return [
    ...(hasNews ? [{ saga: parent.saga, ids: [parent.id], about: [id] }] : []),
    ...asking(changed),
    ...confirming(changed),
  ];
}

function asking({ definition, commands, id, result: { after, asked } }: Changed): Nudge[] {
  if (!('pending' in after) || !after.plan.flow) return [];
  const children = asked.filter(({ step }) => commands.stepOf(step).kind === 'child');
  const about = children.map(({ step }) => childOf(after, step));
  return about.length > 0 ? [{ saga: definition.name, ids: [id], about }] : [];
}

function confirming({ commands, before, result }: Changed): Nudge[] {
  if (result.conclusion?.outcome !== 'confirmed') return [];
  return Object.entries(underway(before)?.decided ?? {}).flatMap(([instance, { children = [] }]) => {
    // After a rollback, a step without children may be unknown here.
    const step = children.length > 0 ? commands.stepOf(instance) : undefined;
    return step?.kind === 'child' ? [{ saga: step.saga.definition.name, ids: children }] : [];
  });
}

/** @param id is unique to the commit. No saga's own timer has such an id, since it contains two slashes or more. */
export function toTimer(
  { saga, ...nudge }: Nudge,
  id: string,
  { now, traceparent }: { now: number; traceparent?: string | undefined },
): Timer {
  const data: TimerData = { saga, nudge, ...(traceparent !== undefined && { traceparent }) };
  return { id: `${id}/nudge`, dueAt: now, data };
}
