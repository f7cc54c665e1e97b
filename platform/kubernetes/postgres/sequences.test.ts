import { expect, test } from '@jest/globals';
import { planCarry, planSkip, type Sequence } from './sequences.ts';

const up = (last: bigint, loggedAhead = 0n): Sequence => ({ name: 'n', last, step: 1n, limit: 100n, loggedAhead });
const down = (last: bigint, loggedAhead = 0n): Sequence => ({ name: 'n', last, step: -2n, limit: -100n, loggedAhead });

test.each<[string, Sequence, Sequence[], bigint | 'stays' | 'unknown']>([
  ['has gone on', up(5n), [up(9n)], 9n],
  ['has gone on downwards', down(-5n), [down(-9n)], -9n],
  ['has given no number since', up(5n), [up(5n)], 'stays'],
  ['was replayed past the numbers that were logged ahead', up(33n), [up(3n, 30n)], 'stays'],
  ['was replayed past them downwards', down(-65n), [down(-5n, 30n)], 'stays'],
  ['was made anew, and has logged ahead', up(34n), [up(1n, 32n)], 'unknown'],
  ['was dropped', up(5n), [], 'unknown'],
  ['was made anew', up(5n), [up(1n)], 'unknown'],
  ['has passed its former limit', up(5n), [up(101n)], 'unknown'],
])('a sequence that %s', (_, restored, present, result) =>
  expect(planCarry([restored], present)).toEqual({
    values: new Map(typeof result === 'bigint' ? [['n', result]] : []),
    unknown: result === 'unknown' ? ['n'] : [],
  }),
);

test('a sequence skips numbers by its own step, but not all that it has left', () => {
  expect([up(5n), down(-5n)].map((each) => planSkip([each], 10n).get('n'))).toEqual([15n, -25n]);
  expect(() => planSkip([up(5n)], 95n)).toThrow('the sequence n ends at 100, so it cannot skip 95 numbers');
});
