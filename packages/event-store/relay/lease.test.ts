import { expect, test } from '@jest/globals';
import { logErrors } from '@tradewind/log/port.ts';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { memoryEventStore } from '../memory/store.ts';
import { LaneLease } from './lease.ts';

test.each([
  ['a quick publish', 10, undefined, 2],
  ['one that took a quarter of the lease', 500, undefined, 2],
  ['a slow one', 1_500, undefined, 8],
  ['one that waited out an outage', 30_000, undefined, 12],
  ['a slow one and a refused message', 1_500, 'topic-unknown', 8],
  ['a slow one and a broker that was away', 1_500, 'log-unavailable', 2],
] as const)('after %s, a publish that hangs keeps the lead for a while', async (_, beforeMs, failure, seconds) => {
  const clock = new VirtualClock();
  const outbox = memoryEventStore({ topic: 'events', name: 'test', clock });
  const open = (holder: string) =>
    new LaneLease({ outbox, lane: 'log', holder, ttlMs: 2_000, clock, onTakeover: () => undefined });
  const [leader, standby] = [open('leader'), open('standby')];
  await leader.holdDuring(() => clock.sleep(beforeMs));
  if (failure) await expect(leader.holdDuring(() => Promise.reject(logErrors.error(failure, 'no')))).rejects.toThrow();
  await leader.hold();
  const beganAt = clock.elapsed();
  await leader.holdDuring(async () => {
    while (!(await standby.hold())) await clock.sleep(100);
  });
  expect(Math.abs(clock.elapsed() - beganAt - seconds * 1_000)).toBeLessThan(700);
});
