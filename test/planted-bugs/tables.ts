import type { Mutant } from './search/mutant.ts';

/** Planted bugs in the commit of a step that writes the user's tables. */
export const stepBugs: Mutant[] = [
  {
    name: 'writes-before-the-answer',
    description: "a worker's own writes are committed first, and its answer in a second commit",
    system: 'packages/core/tables/conformance/bookshop.ts',
    patches: [
      {
        file: 'packages/core/commands/runtime/handle-command.ts',
        find: 'await commitStep(service.context, step)',
        replace:
          'await Promise.resolve(step.effects.transaction?.commit()).then(() => commitStep(service.context, { ...step, effects: { ...step.effects, transaction: undefined } }))',
      },
    ],
  },
];

/** Planted bugs in projections. A simulation runs no SQL, so packages/core/tables/planted.test.ts looks for them. */
export const projectionBugs: (Mutant & { foundAs: string })[] = [
  {
    name: 'projection-takes-a-repeat',
    description: "a projection takes a stream's last event a second time",
    foundAs: 'with repeats',
    patches: [
      { file: 'packages/core/tables/projection/fold.ts', find: 'if (version <= (', replace: 'if (version < (' },
    ],
  },
  {
    name: 'projection-erases-another-tenant',
    description: "a projection erases a person without entering that person's tenant",
    foundAs: 'keeps personal data',
    patches: [
      { file: 'packages/core/tables/projection/effects.ts', find: '[tenantOf(subject), ', replace: '[undefined, ' },
    ],
  },
];

/** Planted leaks between tenants, which test/explore/tenants.test.ts looks for. `quickSeed` shows each in an early run. */
export const leaks: (Mutant & { quickSeed: number })[] = [
  {
    name: 'failed-release-opens-table',
    description: 'tables are protected only after the last migration of a release',
    quickSeed: 1,
    patches: [
      {
        file: 'packages/core/tables/postgres/migrating/commits.ts',
        find: '=== 0) await this.#commit(found)',
        replace: `=== 0) await this.#commit({ statements: found.statements.filter((each) => each.startsWith('grant')) })`,
      },
    ],
  },
  {
    name: 'table-in-public',
    description: 'a table outside of the schema is not protected',
    quickSeed: 1,
    patches: [
      { file: 'packages/core/tables/postgres/tenants/catalog.ts', find: 'where m."isOwn" or ', replace: 'where ' },
    ],
  },
  {
    name: 'foreign-key-crosses',
    description: "a foreign key reaches another tenant's row",
    quickSeed: 1,
    patches: [
      {
        file: 'packages/core/tables/postgres/tenants/triggers.ts',
        find: 'if is_broken then',
        replace: 'if false then',
      },
    ],
  },
  {
    name: 'deferred-trigger-all-tenants',
    description: 'a deferred trigger runs at the commit, for all tenants',
    quickSeed: 1,
    patches: [
      {
        file: 'packages/core/tables/postgres/transaction.ts',
        find: 'this.#rollback.toRelease(), RUN_DEFERRED,',
        replace: 'this.#rollback.toRelease(),',
      },
    ],
  },
];
