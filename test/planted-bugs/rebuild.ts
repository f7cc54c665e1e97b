import type { Mutant } from './search/mutant.ts';

const rebuildState = 'packages/core/views/rebuild/state.ts';
const generations = 'packages/core/views/rebuild/generations.ts';

/** Planted bugs in rebuilding the read model beside the live one. */
export const rebuildBugs: Mutant[] = [
  {
    name: 'rebuild-drops-live-events',
    description: 'a rebuilt read model copies the last positions of the live one instead of catching up',
    patches: [
      {
        file: 'packages/core/views/rebuild/build.ts',
        find: `await this.#approach(followLive);
    await this.#change((is) => ({ ...is, builder: is.builder && { ...is.builder, sealed: true } }));
    await followLive();`,
        replace: `await this.#change((is) => ({ ...is, builder: is.builder && { ...is.builder, sealed: true } }));
    for (const position of await store.positions(live)) await writer.skipTo(position);`,
      },
    ],
  },
  {
    name: 'rebuild-begins-anew',
    description: 'an interrupted rebuild starts over',
    patches: [
      { file: generations, find: "if (from === 'candidate' && is.candidate !== undefined) return is;", replace: '' },
    ],
  },
  {
    name: 'rebuild-forgotten-by-the-next-process',
    description: 'no other process resumes the rebuild of one that has died',
    patches: [{ file: generations, find: '(left > 0 && left <= 2 * LEASE_MS)', replace: 'is.builder' }],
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
