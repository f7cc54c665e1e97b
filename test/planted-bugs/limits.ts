import type { Mutant } from '@tradewind/simulator/mutants/mutant.ts';

/** Planted bugs in the limiter of workers. */
export const limitBugs: Mutant[] = [
  {
    name: 'limit-for-each-process',
    description: "a process keeps a worker's limits, but does not count the calls of the others",
    system: 'test/systems/mailer/system.ts',
    patches: [
      {
        file: 'packages/core/workers/runtime/limiter.ts',
        find: 'deal(linesOf({ ...others, [this.#shares.id]: { lines: own } }),',
        replace: 'deal(own,',
      },
    ],
  },
];
