import { afterEach, expect, test } from '@jest/globals';
import { closeAll, findBrokenRules } from './conformance/bank.ts';

afterEach(closeAll);

test.each(['verifies', 'answers', 'signs', 'repeats', 'overlaps', 'undoes'])(
  'the check names the broken rule "%s", and no other',
  async (bug) => {
    expect(await findBrokenRules(bug)).toEqual([bug]);
  },
);
