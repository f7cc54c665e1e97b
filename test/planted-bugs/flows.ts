import type { Mutant } from './search/mutant.ts';

const inFile =
  (file: string) =>
  (name: string, description: string, find: string, replace: string): Mutant => ({
    name,
    description,
    system: 'test/systems/depot/system.ts',
    patches: [{ file: `packages/core/sagas/${file}`, find, replace }],
  });

/** Planted bugs in the conditions, lists, dates and children of sagas. */
export const flowBugs: Mutant[] = [
  inFile('domain/flow.ts')(
    'both-arms-run',
    'a branch whose condition is false skips no step',
    'holds ? ifFalse : ifTrue',
    'holds ? ifFalse : []',
  ),
  inFile('runtime/commands.ts')(
    'item-undone-as-its-list',
    "an item's compensation names a command that was never sent, and finds nothing to undo",
    'step.name + suffixOf(instance)',
    'step.name + withoutItem(suffixOf(instance))',
  ),
  inFile('runtime/saga-timers.ts')(
    'date-forgotten',
    'a wait for a date ends at once',
    'Math.max(computed, now)',
    'now',
  ),
  inFile('runtime/family.ts')(
    'child-confirmed-early',
    'a child saga is confirmed without waiting for its parent',
    'return holds ?',
    'return false ?',
  ),
  inFile('runtime/nudges.ts')(
    'child-never-confirmed',
    'the children of a confirmed saga are not told',
    "result.conclusion?.outcome !== 'confirmed'",
    'true',
  ),
];
