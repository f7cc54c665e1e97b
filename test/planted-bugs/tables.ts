import type { Mutant } from '@tradewind/simulator/mutants/mutant.ts';

/** Planted bugs in the commit of a step that writes the user's tables. */
export const stepBugs: Mutant[] = [
  {
    name: 'writes-before-the-answer',
    description: "a worker's own writes are committed first, and its answer in a second commit",
    system: 'test/tables/bookshop.ts',
    patches: [
      {
        file: 'packages/declaration/runtime/commands/answers.ts',
        find: 'commitAlone({ ...step, effects: { ...step.effects, transaction } })',
        replace: 'Promise.resolve(transaction.commit()).then(() => commitAlone(step))',
      },
    ],
  },
];

/** Planted bugs in projections. A simulation runs no SQL, so test/tables/planted.test.ts looks for them. */
export const projectionBugs: (Mutant & { foundAs: string })[] = [
  {
    name: 'projection-takes-a-repeat',
    description: "a projection takes a stream's last event a second time",
    foundAs: 'with repeats',
    patches: [{ file: 'packages/tables/projection/fold.ts', find: 'if (version <= (', replace: 'if (version < (' }],
  },
  {
    name: 'projection-erases-another-tenant',
    description: "a projection erases a person without entering that person's tenant",
    foundAs: 'keeps personal data',
    patches: [{ file: 'packages/tables/projection/effects.ts', find: '[tenantOf(subject), ', replace: '[undefined, ' }],
  },
];
