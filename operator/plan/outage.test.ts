import { expect, test } from '@jest/globals';
import { Outages } from './outage.ts';
import type { Reading } from './plan.ts';

const [QUEUE, GROUP] = ['queueDepth any', 'kafkaLag any'];
const busy = (signal: string): Reading => ({ signal, state: 'read', value: 40, replicas: 4, handles: '' });

/** Plays one letter a second: `q` if the queue is unreadable, `d` if the database is away, and `.` if all is well. */
function allowedAfter(seconds: string, current: number) {
  const outages = new Outages();
  for (const [at, letter] of [...seconds].entries()) {
    const queue: Reading = letter === 'q' ? { signal: QUEUE, state: 'unreadable', problem: '' } : busy(QUEUE);
    outages.observe([queue, busy(GROUP)], letter === 'd', at * 1_000);
  }
  return outages.limit([busy(QUEUE), busy(GROUP)], current, seconds.length * 1_000).map(({ replicas }) => replicas);
}

test.each([
  ['a database that has just returned holds all signals', '.dd...', 2, [2, 2]],
  ['a broker that has just returned holds its own signal', '.qqqq..', 2, [2, 4]],
  ['a backlog that outlasts the time to catch up gets pods', `.qqqqd${'.'.repeat(30)}`, 2, [4, 4]],
  ['missed answers are no outage', '.q.q.q.', 2, [4, 4]],
  ['a new queue is no outage', 'qqqqq.', 2, [4, 4]],
  ['a Deployment at zero gets its first pod', '.d', 0, [1, 1]],
])('%s', (_, seconds, current, allowed) => {
  expect(allowedAfter(seconds, current)).toEqual(allowed);
});
