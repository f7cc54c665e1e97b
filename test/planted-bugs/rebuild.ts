import type { Mutant } from '@tradewind/simulator/mutants/mutant.ts';

const rebuildState = 'packages/views/rebuild/state.ts';
const generations = 'services/order-history/read-model/memory/generations.ts';
const level = `await catchUp(live.listPositions());
        if (live.applyCount === applyCount && haveSamePositions(candidate(), live)) return compareAndSwitch(durable, candidate(), judge);`;

/** Planted bugs in rebuilding the read model beside the live one. */
export const rebuildBugs: Mutant[] = [
  {
    name: 'rebuild-drops-live-events',
    description:
      'a rebuilt read model copies the positions of the live one instead of catching up, and its comparison is ignored',
    patches: [
      {
        file: generations,
        find: level,
        replace:
          'for (const [key, at] of durable.live.positions) candidate().positions.set(key, at);\n        return compareAndSwitch(durable, candidate(), judge);',
      },
      {
        file: rebuildState,
        find: 'if (comparison.equal || is.acceptDifferences)',
        replace: 'if (comparison || is.acceptDifferences)',
      },
    ],
  },
  {
    name: 'switch-position-unchecked',
    description: 'the switch to a rebuilt read model does not compare positions',
    patches: [{ file: generations, find: level, replace: 'return compareAndSwitch(durable, candidate(), judge);' }],
  },
  {
    name: 'rebuild-goes-on-from-positions-without-rows',
    description: 'a resumed rebuild keeps its positions, but not its rows',
    patches: [
      {
        file: generations,
        find: '  durable.candidate ??= new MemoryProjection();',
        replace: `  const before = durable.candidate?.positions ?? [];
  durable.candidate = new MemoryProjection();
  for (const [key, at] of before) durable.candidate.positions.set(key, at);`,
      },
    ],
  },
  {
    name: 'rebuild-begins-anew',
    description: 'an interrupted rebuild starts over',
    patches: [
      {
        file: generations,
        find: '  durable.candidate ??= new MemoryProjection();',
        replace: '  durable.candidate = new MemoryProjection();',
      },
    ],
  },
  {
    name: 'rebuild-forgotten-by-the-next-process',
    description: 'a new process does not resume a rebuild until an operator asks for one',
    patches: [
      { file: 'services/order-history/service.ts', find: '      rebuilding.start();\n', replace: '' },
      {
        file: 'packages/views/rebuild/worker.ts',
        find: '      this.#wake.abort();\n      return stored;',
        replace: '      this.start();\n      this.#wake.abort();\n      return stored;',
      },
    ],
  },
  {
    name: 'rebuild-ended-by-an-outage',
    description: 'an outage makes a rebuild fail instead of wait',
    patches: [
      {
        file: rebuildState,
        find: 'return canRetry ? {',
        replace: 'return canRetry && code.length === 0 ? {',
      },
    ],
  },
];
