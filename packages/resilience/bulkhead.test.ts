import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { Bulkhead } from './bulkhead.ts';
import type { Call } from './policy.ts';

function open(limit: number, queue: number) {
  const clock = new VirtualClock();
  const bulkhead = new Bulkhead({ clock, limit, queue });
  const begun: string[] = [];
  const call = (name: string, more: Partial<Call> = {}) => {
    const { promise, resolve } = Promise.withResolvers<void>();
    const operation = () => {
      begun.push(name);
      return promise;
    };
    const ended = bulkhead.run(operation, { deadline: clock.now() + 1_000, ...more }).then(
      () => 'done',
      (error: { code: string }) => error.code,
    );
    return { ended, finish: resolve };
  };
  return { clock, bulkhead, begun, call };
}

test('so many run, so many wait, and the rest is refused', async () => {
  const { bulkhead, begun, call } = open(1, 1);
  const [a, b, c] = [call('a'), call('b'), call('c')];
  expect(await c.ended).toBe('bulkhead-full');
  expect(bulkhead.state).toEqual({ status: 'full', limit: 1, inFlight: 1, queued: 1 });
  a.finish();
  b.finish();
  expect(await Promise.all([a.ended, b.ended])).toEqual(['done', 'done']);
  expect(begun).toEqual(['a', 'b']);
  expect(bulkhead.state).toEqual({ status: 'free', limit: 1, inFlight: 0, queued: 0 });
});

test('a higher priority goes first, and takes the place of a lower one in a full queue', async () => {
  const { begun, call } = open(1, 2);
  const running = call('running');
  const [low, normal, high] = [call('low', { priority: -1 }), call('normal'), call('high', { priority: 1 })];
  expect(await low.ended).toBe('bulkhead-full');
  for (const each of [running, normal, high]) each.finish();
  await Promise.all([normal.ended, high.ended]);
  expect(begun).toEqual(['running', 'high', 'normal']);
});

test('a call that waits gives up its place at its deadline, and when it is aborted', async () => {
  const { clock, bulkhead, begun, call } = open(1, 2);
  const client = new AbortController();
  const running = call('running');
  const aborted = call('aborted', { signal: client.signal });
  const late = call('late', { deadline: clock.now() + 50 });
  client.abort();
  expect(await aborted.ended).toBe('bulkhead-full');
  expect(bulkhead.state.queued).toBe(1);
  expect(await late.ended).toBe('bulkhead-full');
  expect(bulkhead.state.queued).toBe(0);
  running.finish();
  expect(await running.ended).toBe('done');
  expect(begun).toEqual(['running']);
});

test('never more run than may, whatever comes, ends, leaves or is late, and in the end every place is free', async () => {
  const step = fc.record({
    takesMs: fc.nat(30),
    priority: fc.nat(2),
    leavesAfterMs: fc.nat(40),
    maxWaitMs: fc.nat(60),
    pauseMs: fc.nat(10),
  });
  const steps = fc.array(step, { maxLength: 40 });
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 4 }), fc.nat(4), steps, async (limit, queue, happened) => {
      const clock = new VirtualClock();
      const bulkhead = new Bulkhead({ clock, limit, queue });
      let running = 0;
      const calls = [];
      for (const { takesMs, priority, leavesAfterMs, maxWaitMs, pauseMs } of happened) {
        const client = new AbortController();
        const operation = async () => {
          running += 1;
          expect(running).toBeLessThanOrEqual(limit);
          await clock.sleep(takesMs);
          running -= 1;
        };
        clock.after(leavesAfterMs, () => client.abort());
        const call = { deadline: clock.now() + maxWaitMs, priority, signal: client.signal };
        calls.push(
          bulkhead.run(operation, call).catch((error: { code: string }) => expect(error.code).toBe('bulkhead-full')),
        );
        expect(bulkhead.state.queued).toBeLessThanOrEqual(queue);
        await clock.sleep(pauseMs);
      }
      await Promise.all(calls);
      expect(bulkhead.state).toEqual({ status: 'free', limit, inFlight: 0, queued: 0 });
    }),
    { seed: 1, numRuns: 60 },
  );
});
