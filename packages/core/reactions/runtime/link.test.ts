import { expect, test } from '@jest/globals';
import { linkAfter } from './link.ts';

const sent = (position: number) => ({ id: `c${position}`, position, time: `t${position}` });
const last = { ...sent(5), link: { follows: 'c2', followsat: 't2' } };

test.each([
  ['the first command of a stream follows none', undefined, 1, undefined],
  ['a new command follows the last one', last, 7, 'c5'],
  ['the last command keeps its predecessor when it is sent again', last, 5, 'c2'],
  ['a copy of an earlier command follows its original', last, 2, 'c2'],
])('%s', (_, before, position, follows) => {
  expect(linkAfter(before, sent(position)).follows).toBe(follows);
});
