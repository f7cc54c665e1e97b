import { expect, test } from '@jest/globals';
import { judgeRecords } from './standing.ts';
import type { MoveRecord } from './tables/move-record.ts';

const filling: MoveRecord = { source: 'inn', move: 'first', handedOver: null, isAwaited: false };
const serving: MoveRecord = { ...filling, handedOver: '900' };
const mark = { move: 'first', to: 'the cellar', at: 'noon' };

const judge = (marked: typeof mark | undefined, rooms: MoveRecord | undefined, guests: MoveRecord | undefined) =>
  judgeRecords({
    source: 'inn',
    mark: marked,
    databases: [
      { name: 'rooms', record: rooms },
      { name: 'guests', record: guests },
    ],
  });

test('a move begins on unrecorded databases, and goes on with those that it has claimed', () => {
  expect(judge(undefined, undefined, undefined)).toEqual({ type: 'copying', unrecorded: ['rooms', 'guests'] });
  expect(judge(undefined, filling, undefined)).toEqual({ type: 'copying', move: 'first', unrecorded: ['guests'] });
});

test('the mark decides a move, even if the hand-over did not end', () => {
  expect(judge(mark, serving, filling)).toEqual({ type: 'moved', mark });
});

test.each([
  ['the data of another old database', undefined, { ...filling, source: 'other' }, filling],
  ['moved to other servers than these: to the cellar', mark, undefined, undefined],
  ['moved to other servers than these', mark, serving, { ...serving, move: 'second' }],
  ['is in service since an earlier move', undefined, filling, serving],
  ['filled by different moves', undefined, filling, { ...filling, move: 'second' }],
])('refused: %s', (reason, marked, rooms, guests) => {
  expect(() => judge(marked, rooms, guests)).toThrow(reason);
});
