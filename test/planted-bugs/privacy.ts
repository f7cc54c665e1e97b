import type { Mutant } from './search/mutant.ts';

/** Planted bugs around the erasure of a person. */
export const privacyBugs: Mutant[] = [
  {
    name: 'write-after-erasure-lost',
    description: 'a request with the data of an erased person gets 200, and only placeholders are stored',
    system: 'test/systems/sample-clinic.ts',
    patches: [{ file: 'packages/core/privacy/sealer.ts', find: ".includes('erased');", replace: '.length < 0;' }],
  },
];
