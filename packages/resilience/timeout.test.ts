import { expect, test } from '@jest/globals';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { policyErrors } from './errors.ts';
import type { Call } from './policy.ts';
import { Timeout } from './timeout.ts';

const never = () => new Promise<never>(() => undefined);

test('a call that is never answered ends at its deadline, and is aborted', async () => {
  const clock = new VirtualClock();
  const timeout = new Timeout({ clock, ms: 250 });
  const begun = clock.now();
  let seen: Call | undefined;
  const hanging = timeout.run(
    (call) => {
      seen = call;
      return never();
    },
    { deadline: begun + 10_000, priority: 3 },
  );
  expect(timeout.state).toEqual({ status: 'waiting', calls: 1 });
  await expect(hanging).rejects.toMatchObject({ code: 'timed-out', canRetry: true });
  expect(clock.now() - begun).toBe(250);
  expect(seen).toMatchObject({ deadline: begun + 250, priority: 3, signal: { aborted: true } });
  expect(policyErrors.is(seen?.signal?.reason, 'timed-out')).toBe(true);
  expect(timeout.state).toEqual({ status: 'idle' });
});

test('an earlier deadline is kept, and one that has passed begins nothing', async () => {
  const clock = new VirtualClock();
  const timeout = new Timeout({ clock, ms: 250 });
  const deadline = clock.now() + 20;
  await expect(timeout.run(never, { deadline })).rejects.toMatchObject({ code: 'timed-out' });
  expect(clock.now()).toBe(deadline);
  let begun = false;
  const late = timeout.run(async () => (begun = true), { deadline });
  await expect(late).rejects.toMatchObject({ code: 'timed-out' });
  expect(begun).toBe(false);
});

test('an abort from outside reaches the operation with its reason', async () => {
  const clock = new VirtualClock();
  const outer = new AbortController();
  const aborted = new Timeout({ clock, ms: 250 }).run(
    ({ signal }) => new Promise((_, reject) => signal?.addEventListener('abort', () => reject(signal.reason as Error))),
    { deadline: Infinity, signal: outer.signal },
  );
  outer.abort(new Error('the client left'));
  await expect(aborted).rejects.toThrow('the client left');
});
