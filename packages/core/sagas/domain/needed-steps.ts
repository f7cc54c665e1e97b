import { flowOf, hasTrait, signaturesOf } from './flow.ts';
import { baseOf } from './instance.ts';
import { stepsOf } from './roster.ts';
import type { Underway } from './state.ts';

/**
 * Returns the signatures of the steps that a process must know to take a saga to its end. A step that is done, and that has
 * nothing left to undo, is not among them.
 */
export function neededSteps({ status, plan, stages, done }: Underway): string[] {
  const doneSteps = new Set(done.map(({ step }) => step));
  const open = new Set<string>();
  const reached = new Set<string>();
  for (const stage of stages)
    for (const instance of stage) (doneSteps.has(instance) ? reached : open).add(baseOf(instance));
  const all = stepsOf(plan);
  for (const step of all) if (open.has(flowOf(plan, step).within ?? '')) open.add(step);
  const undoable = Object.entries(plan.undo).filter(([step, undo]) =>
    status === 'running' ? open.has(step) || reached.has(step) : open.has(undo),
  );
  // A saga tells its children of its outcome, whether or not they are done.
  const isNeeded = (step: string) =>
    open.has(step) || undoable.some((pair) => pair.includes(step)) || hasTrait(plan, step, 'child');
  return ([] as string[]).concat(...all.filter(isNeeded).map((step) => signaturesOf(step, flowOf(plan, step).traits)));
}
