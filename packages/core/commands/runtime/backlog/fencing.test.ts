import { expect, test } from '@jest/globals';
import { lastTokenOf, tokenOf } from './fencing.ts';

test('the tokens of a claim follow those of the claim before, although the clock was set back', () => {
  const before = lastTokenOf({}, 50_000, 1);
  const claim = { ids: ['a', 'b'], state: { lastToken: lastTokenOf({ lastToken: before }, 40_000, 2) } };
  expect(claim.ids.map((id) => tokenOf(claim, id))).toEqual([before + 1, before + 2]);
});
