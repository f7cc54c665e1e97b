import { expect, test } from '@jest/globals';
import type { GroupMembership } from '@tradewind/log/kafka/group-description.ts';
import type { GroupMemory } from '../resource/signals.ts';
import { GroupWatch } from './group-watch.ts';
import { backlogOf } from './lag.ts';

const partition = { topic: 'jobs', partition: 0 };
const stable = (...topics: string[]): GroupMembership => ({ state: 'stable', topics, assigned: [partition] });
const EMPTY: GroupMembership = { state: 'unsettled' };

/** Watches one partition without the right to read it. `during` polls once a second, and returns the final lag. */
function watchWithoutRead(memory?: GroupMemory, presumes = true) {
  const watch = new GroupWatch(memory);
  let now = 0;
  function during(
    seconds: number,
    offsets: { committed: number; next: number; stable?: number },
    members = stable('jobs'),
  ) {
    let lag = 0;
    for (let second = 0; second < seconds; second += 1, now += 1_000) {
      watch.observeMembers(members, now);
      watch.observeOffsets([{ ...partition, first: 0, stable: offsets.next, ...offsets }], now);
      for (const each of watch.rangesToCount(now)) watch.observeCount(each, 'forbidden', now);
      lag = backlogOf(watch.lag(now, presumes)).records;
    }
    return lag;
  }
  return { watch, during };
}

test('the last offset is presumed to be a marker only after a live member has left it for 15 s', () => {
  const { during } = watchWithoutRead();
  const tail = { committed: 7, next: 8 };
  expect(during(600, tail, EMPTY)).toBe(1);
  expect(during(14, tail)).toBe(1);
  during(1, tail, EMPTY); // The group rebalances, and has no members for a second.
  expect(during(14, tail)).toBe(1);
  expect(during(2, tail)).toBe(0);
  expect(during(600, tail, EMPTY)).toBe(0);
});

test('with a threshold of 0 nothing is presumed', () => {
  expect(watchWithoutRead({}, false).during(600, { committed: 7, next: 8 })).toBe(1);
});

test('a record that was seen to arrive counts however long it takes, also for the next operator', () => {
  const { watch, during } = watchWithoutRead();
  during(1, { committed: 7, next: 7 });
  expect(during(600, { committed: 7, next: 8 })).toBe(1);
  expect(watchWithoutRead(watch.memory).during(600, { committed: 7, next: 8 })).toBe(1);
});

test('a record behind a marker counts, and its own marker stops counting once the record is handled', () => {
  const { during } = watchWithoutRead();
  expect(during(20, { committed: 7, next: 8 })).toBe(0);
  expect(during(600, { committed: 7, next: 10 })).toBe(2);
  during(1, { committed: 7, next: 10 }, EMPTY);
  expect(during(20, { committed: 9, next: 10 })).toBe(0);
});

test('several offsets are presumed to be markers only in a topic with transactions, and a backlog never', () => {
  const { during } = watchWithoutRead();
  expect(during(600, { committed: 7, next: 9 })).toBe(2);
  during(1, { committed: 9, stable: 9, next: 11 });
  expect(during(20, { committed: 11, next: 13 })).toBe(0);
  during(1, { committed: 13, stable: 13, next: 14 });
  expect(during(600, { committed: 20, next: 50 })).toBe(30);
});

test('a group that took long over one record is given time for the next', () => {
  const { during } = watchWithoutRead();
  during(1, { committed: 7, next: 7 });
  during(300, { committed: 7, next: 9 });
  expect(during(400, { committed: 8, next: 9 })).toBe(1);
});

test('records of an open transaction count for a group that reads them', () => {
  expect(watchWithoutRead().during(1, { committed: 20, stable: 10, next: 50 })).toBe(30);
});

test('the topics of a group outlast rebalances and members that leave one by one', () => {
  const watch = new GroupWatch();
  const observe = (members: GroupMembership, { isStopped = false, inFormer = 0 } = {}) => {
    watch.observeMembers(members, 0);
    return watch.observeCommits([{ topic: 'former', partition: 0, committed: inFormer, next: 99 }], isStopped);
  };
  expect(observe(EMPTY)).toBeUndefined();
  expect(observe(stable('former'))).toEqual(['former']);
  expect(observe(stable('jobs', 'mail'))).toEqual(['jobs', 'mail']);
  expect(observe(EMPTY)).toEqual(['jobs', 'mail']);
  expect(observe(stable('mail'), { isStopped: true })).toEqual(['jobs', 'mail']);
  expect(observe(EMPTY, { inFormer: 1 })).toEqual(['former', 'jobs', 'mail']);
});

test.each([
  ['one reading later', {}, [0, 1]],
  ['at once if it would wake a stopped Deployment', { isStopped: true }, [1, 1]],
  ['at once in a topic with transactions', { stable: 3 }, [1, 1]],
])('a burst is read %s', (_, { isStopped = false, stable = 5 }: { isStopped?: boolean; stable?: number }, expected) => {
  const watch = new GroupWatch();
  const calm = { topic: 'orders', partition: 0, first: 0, committed: 3, stable, next: 5 };
  watch.observeOffsets([calm], 0);
  const reads = [100, 200].map((now) => {
    watch.observeOffsets([{ ...calm, stable: 500, next: 500 }], now);
    return watch.rangesToCount(now, isStopped).length;
  });
  expect(reads).toEqual(expected);
});
