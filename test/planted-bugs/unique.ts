import type { Mutant } from './search/mutant.ts';

const system = 'test/systems/forum/system.ts';

/** Planted bugs that give a unique value to two aggregates. */
export const uniqueBugs: Mutant[] = [
  {
    name: 'unique-claim-unfenced',
    description: 'a commit claims a unique value, though another has claimed it since it was read',
    system,
    patches: [
      {
        file: 'packages/core/unique/runtime/levels.ts',
        find: 'toChange(revision,',
        replace: "toChange('any' as never,",
      },
    ],
  },
  {
    name: 'unique-claim-after-commit',
    description: "a saga's step commits its events without the claims of their unique values",
    system,
    patches: [
      {
        file: 'packages/core/commands/runtime/answers.ts',
        find: 'const { write, levels,',
        replace: 'const levels: never[] = []; const { write,',
      },
    ],
  },
  {
    name: 'unique-stored-values-unclaimed',
    description: 'the values that a release without the rule has stored are never claimed',
    system,
    release: { old: 'test/systems/forum/without-rule.ts', rollsBack: false },
    patches: [{ file: 'packages/core/unique/runtime/follower.ts', find: '...behind, ', replace: '' }],
  },
];
