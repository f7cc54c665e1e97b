import type { Mutant } from './search/mutant.ts';

const inReceipt = (name: string, description: string, find: string, replace: string): Mutant => ({
  name,
  description,
  system: 'test/systems/rental/system.ts',
  patches: [{ file: 'packages/core/commands/runtime/receipt.ts', find, replace }],
});

/** Planted bugs in what follows when an operator ends a step by hand. */
export const byHandBugs: Mutant[] = [
  inReceipt(
    'skipped-undo-still-runs',
    'a retry of an undo runs although an operator has skipped it and done it by hand',
    'const earlier = undone?.[id];',
    'const earlier = undone?.[id]?.withdrawn ? undefined : undone?.[id];',
  ),
  inReceipt(
    'answered-step-not-undone',
    'a step that an operator has done by hand counts as one without an effect',
    'done: true,',
    'done: false,',
  ),
];
