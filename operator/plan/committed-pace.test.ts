import { expect, test } from '@jest/globals';
import { observeCommits, type CommittedPace } from './committed-pace.ts';

/**
 * Returns the throughput that is learned from two busy consumers with one partition each.
 * @param offsetsAt gives their committed offsets at each second
 */
function learn(seconds: number, offsetsAt: (second: number) => [number, number]): number | undefined {
  let seen: CommittedPace | undefined;
  for (let second = 0; second <= seconds; second += 1) {
    const offsets = offsetsAt(second);
    const handled = offsets[0] + offsets[1];
    seen = observeCommits(seen, { at: second * 1_000, written: 1e6, handled, replicas: 2, partitions: 2, offsets });
  }
  return seen?.pace.perReplica;
}

test.each([0, 1, 2, 4])('members that commit every 5 s, %i s after each other, are as fast as they are', (apart) => {
  const committed = (second: number) => 500 * Math.floor(second / 5);
  expect(learn(60, (second) => [committed(second), committed(second + apart)])).toBe(100);
});

test.each([60, 600])('members that stood still for %i s are not taken for slow ones', (stalled) => {
  const committed = (second: number) => 100 * (Math.min(second, 10) + Math.max(0, second - 10 - stalled));
  expect(learn(11 + stalled, (second) => [committed(second), committed(second)])).toBeGreaterThan(90);
});
