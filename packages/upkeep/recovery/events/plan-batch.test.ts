import { expect, test } from '@jest/globals';
import { newEvent } from '@tradewind/event-store/conformance/harness.ts';
import { Levels } from './levels.ts';
import { planBatch, type Candidate } from './plan-batch.ts';

/** An event that the store lacks, and that changes the free units of a level with one unit. */
function missing(id: string, second: number, free = 0): Candidate {
  const [subject = '', version = '1'] = id.split('@');
  const time = new Date(second * 1_000).toISOString();
  const event = { ...newEvent(0, { id, time }), subject, streamversion: Number(version) };
  return { event, storedId: undefined, follows: version === '1', implied: { levels: [{ name: 'stock', free }] } };
}

function plan(partitions: Candidate[][], hasMore = false) {
  const levels = new Levels([{ name: 'stock', revision: 1, free: 1, held: 0, spent: 0, data: {} }], {});
  const lanes = partitions.map((candidates) => ({ candidates, hasMore }));
  const { taken, leftOut } = planBatch(lanes, { levels, astray: new Map() });
  const { levels: [level] = [], debts } = levels.result();
  return {
    taken: taken.map(({ event }) => event.id),
    leftOut: leftOut.map(({ event, why }) => `${event.id} ${why}`),
    free: level?.free,
    debt: debts['stock']?.free,
  };
}

test('partitions are merged by time, each event once, and no further than all of them are known', () => {
  const partitions = [
    [missing('a', 1), missing('a', 1), missing('c', 3)],
    [missing('b', 2), missing('d', 4)],
  ];
  expect(plan(partitions).taken).toEqual(['a', 'b', 'c', 'd']);
  expect(plan(partitions, true).taken).toEqual(['a', 'b', 'c']);
});

test('an event that takes more than there is waits for the one that gives it, whatever their times', () => {
  expect(plan([[missing('take', 1, -3)], [missing('give', 2, 2)]])).toMatchObject({ taken: ['give', 'take'], free: 0 });
});

test('a level that is overdrawn on the way ends right, and one that stays so has a debt', () => {
  const events = [missing('first', 2, -1), missing('back', 3, 1)];
  expect(plan([[missing('second', 1, -1)], events])).toMatchObject({ free: 0, debt: undefined });
  expect(plan([[missing('second', 1, -1)], events.slice(0, 1)])).toMatchObject({ free: 0, debt: -1 });
});

test('an event waits for its predecessor in another partition, and is left out with the later ones if there is none', () => {
  const partitions = [[missing('a@2', 1), missing('b@2', 3), missing('b@3', 4), missing('c', 5)], [missing('a', 2)]];
  expect(plan(partitions)).toMatchObject({ taken: ['a', 'a@2', 'c'], leftOut: ['b@2 gap', 'b@3 gap'] });
});
