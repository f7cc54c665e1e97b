import { flowOf, hasTrait, signaturesOf } from './flow.ts';
import { baseOf } from './instance.ts';
import { stepsOf } from './roster.ts';
import { lacksIn, type Underway } from './state.ts';

/**
 * Returns the signatures of the steps that a process must know to take a saga to its end. A step that is done, and that has
 * nothing left to undo, is not among them.
 */
export function neededSteps({ status, plan, stages, done }: Underway): string[] {
  const isOpen = lacksIn(done);
  const open = new Set<string>();
  const staged = new Set<string>();
  for (const stage of stages)
    for (const instance of stage) {
      staged.add(baseOf(instance));
      if (isOpen(instance)) open.add(baseOf(instance));
    }
  const all = stepsOf(plan);
  for (const step of all) if (open.has(flowOf(plan, step).within ?? '')) open.add(step);
  const undoable = Object.entries(plan.undo).filter(([step, undo]) =>
    status === 'running' ? open.has(step) || staged.has(step) : open.has(undo),
  );
  // A saga tells its children of its outcome, whether or not they are done.
  const needed = all.filter(
    (step) => open.has(step) || undoable.some((pair) => pair.includes(step)) || hasTrait(plan, step, 'child'),
  );
  return plan.flow ? needed.flatMap((step) => signaturesOf(step, flowOf(plan, step).traits)) : needed;
}
