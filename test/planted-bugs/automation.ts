import type { Mutant } from './search/mutant.ts';

const system = 'test/systems/club/system.ts';

/** Planted bugs in schedules and reactions. */
export const automationBugs: Mutant[] = [
  {
    name: 'run-named-by-the-clock',
    description: "a schedule's run gets its id from the present time, and not from its tick",
    system,
    patches: [
      {
        file: 'packages/core/schedules/runtime/runs.ts',
        find: 'runIdOf(name, each && unscopedId(id), at)',
        replace: 'runIdOf(name, each && unscopedId(id), this.#now)',
      },
    ],
  },
  {
    name: 'reaction-sends-anew',
    description: "a reaction's command gets a new id each time that its event is read",
    system,
    patches: [
      {
        file: 'packages/core/reactions/runtime/create.ts',
        find: 'id: `${group}:${id}`',
        replace: 'id: `${group}:${context.runtime.random.id()}`',
      },
    ],
  },
  {
    name: 'reaction-not-rewound',
    description: "a recovery does not let a reaction send its commands again after their receiver's database went back",
    system,
    scenario: 'restores',
    patches: [{ file: 'packages/upkeep/recovery/system/plan.ts', find: '(consumer.effectsIn ?? [])', replace: '[]' }],
  },
  {
    name: 'reaction-loss-unreported',
    description: 'a recovery says nothing of a reaction that has acted on an event which is lost',
    system,
    scenario: 'restores',
    patches: [
      {
        file: 'packages/core/reactions/runtime/lost-causes.ts',
        find: 'if (effects.size === 0) return;',
        replace: 'return;',
      },
    ],
  },
];
