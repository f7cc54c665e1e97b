import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { ControlStep } from './definition.ts';
import type { Trait } from './domain/events.ts';
import { checkOptions, conditionOf, countOf } from './step-flow.ts';
import { addStep, withFlow, type Draft } from './steps.ts';

/** Declares the steps of a branch or of a round. It returns undefined if the user's function returns no saga. */
export type Block = (draft: Draft) => Draft | undefined;

const MAX_ROUNDS = 1_000;

function decision(name: string, when: ControlStep['when'] & object, ...traits: Trait[]): ControlStep {
  return { kind: 'decision', name, when, traits };
}

/** Adds a step that cancels the saga, with its own name as the reason, if its condition holds. */
export function addCheck(draft: Draft, name: string, condition: unknown, options: { retired?: boolean }): Draft {
  const what = `cancelIf ${name} of the saga ${draft.name}`;
  checkOptions(what, options, 'retired');
  return {
    ...addStep(draft, decision(name, conditionOf(what, 'its condition', condition), 'check'), options),
    last: undefined,
  };
}

/** Adds the step from which on callers cannot cancel the saga. */
export function addCutoff(draft: Draft, options: { name?: string; retired?: boolean }): Draft {
  const what = `denyCancel of the saga ${draft.name}`;
  checkOptions(what, options, 'name retired');
  if (draft.section === 'afterwards') refuseDeclaration(`${what} comes after confirm(), where nothing is cancelled`);
  const { name = 'deny-cancel' } = options;
  return {
    ...addStep(
      draft,
      decision(name, () => true, 'cutoff'),
      options,
    ),
    last: undefined,
  };
}

export function addBranch(
  draft: Draft,
  name: string,
  options: { when: unknown; retired?: boolean },
  [ifTrue, ifFalse]: [Block, Block],
): Draft {
  const what = `the branch ${name} of the saga ${draft.name}`;
  checkOptions(what, options, 'when then otherwise retired');
  const step = decision(name, conditionOf(what, 'when', options.when), 'branch');
  const first = addBlock(what, addStep(draft, step, {}), ifTrue);
  const second = addBlock(what, first.draft, ifFalse);
  const arms = { ifTrue: first.steps, ifFalse: second.steps };
  const plan = withFlow(second.draft.plan, second.draft.steps.get(name) ?? step, arms);
  return { ...second.draft, plan: options.retired ? draft.plan : plan };
}

export function addRepeat(
  draft: Draft,
  name: string,
  round: Block,
  options: { until: unknown; atMost: number; tolerated?: boolean; retired?: boolean },
): Draft {
  const what = `the repeat ${name} of the saga ${draft.name}`;
  checkOptions(what, options, 'until atMost tolerated retired');
  if (draft.within) refuseDeclaration(`${what} is inside the repeat ${draft.within}: put it into a child saga`);
  const atMost = countOf(what, 'atMost', options.atMost, MAX_ROUNDS);
  const tolerated: Trait[] = options.tolerated ? ['tolerated'] : [];
  const step = decision(name, conditionOf(what, 'until', options.until), 'repeat', ...tolerated);
  const added = addStep(addBlock(what, { ...draft, within: name }, round).draft, step, {});
  const plan = withFlow(added.plan, { ...step, within: name }, { atMost });
  return { ...added, plan: options.retired ? draft.plan : plan, within: undefined, last: undefined };
}

/** @returns the saga with a block's steps, and the names of those that new sagas get. */
function addBlock(what: string, before: Draft, block: Block): { draft: Draft; steps: string[] } {
  const after = block({ ...before, last: undefined });
  const { section, plan, triggers } = before;
  if (
    !after ||
    ![...before.steps].every(([name, step]) => after.steps.get(name) === step) ||
    after.within !== before.within
  )
    refuseDeclaration(`${what} needs a function that adds steps to the saga that it gets, and returns it`);
  if (after.section !== section || after.triggers !== triggers)
    refuseDeclaration(`${what} can contain only steps: call confirm, startOn and cancelOn outside of it`);
  return { draft: { ...after, last: undefined }, steps: after.plan[section].slice(plan[section].length).flat() };
}
