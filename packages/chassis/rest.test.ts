import { expect, test } from '@jest/globals';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { pollingClock, restingPart, type Clock } from './clock.ts';
import { Rest } from './rest.ts';

function setUp() {
  const real = new VirtualClock();
  const rest = new Rest(real);
  const began = real.now();
  const fired: Record<string, number> = {};
  const note = (name: string) => () => void (fired[name] = real.now() - began);
  return { real, rest, fired, note, polling: pollingClock(rest.clock) };
}

test('a rest holds back polls until shortly after it ends, and no other timer', async () => {
  const { real, rest, fired, note, polling } = setUp();
  rest.beginAfter(0);
  polling.after(100, note('quick poll'));
  void polling.sleep(2_000).then(note('heartbeat'));
  polling.after(90_000, note('not due yet'));
  rest.clock.after(500, note('deadline'));
  await real.sleep(60_000);
  expect(fired).toEqual({ deadline: 500 });
  rest.stir();
  await real.sleep(60_000);
  expect(fired).toEqual({ deadline: 500, 'quick poll': 60_100, heartbeat: 60_250, 'not due yet': 90_000 });
});

test('a poll that is held back can be cancelled, and its sleep ends with its signal', async () => {
  const { real, rest, fired, note, polling } = setUp();
  rest.beginAfter(0);
  const cancel = polling.after(10, note('cancelled'));
  const stopping = new AbortController();
  void polling.sleep(10, stopping.signal).then(note('stopped'));
  await real.sleep(1_000);
  cancel();
  stopping.abort();
  await real.sleep(0);
  rest.stir();
  await real.sleep(1_000);
  expect(fired).toEqual({ stopped: 1_000 });
});

test('a rest begins only after a quiet time', async () => {
  const { real, rest } = setUp();
  await real.sleep(5_000);
  rest.stir();
  await real.sleep(999);
  rest.beginAfter(1_000);
  expect(rest.isResting).toBe(false);
  await real.sleep(1);
  rest.beginAfter(1_000);
  expect(rest.isResting).toBe(true);
});

test('a rest can leave slow polls alone', async () => {
  const real = new VirtualClock();
  const rest = new Rest(real, { holdsBelowMs: 1_000 });
  const fired: number[] = [];
  rest.beginAfter(0);
  for (const ms of [999, 1_000]) pollingClock(rest.clock).after(ms, () => void fired.push(ms));
  await real.sleep(60_000);
  expect(fired).toEqual([1_000]);
});

test('a look that hangs ends a rest, and none begins for a while after it', async () => {
  const { real, rest } = setUp();
  let lookMs = 0;
  const watching = rest.watch(() => real.sleep(lookMs).then(() => false));
  await real.sleep(2_000);
  expect(rest.isResting).toBe(true);
  lookMs = 5_000;
  await real.sleep(2_000);
  expect(rest.isResting).toBe(false);
  lookMs = 0;
  await real.sleep(10_000);
  expect(rest.isResting).toBe(false);
  await real.sleep(10_000);
  expect(rest.isResting).toBe(true);
  await watching.stop();
});

/** Polls at an interval. @returns a function that counts the polls within a time */
function pollOn(real: VirtualClock, clock: Clock, everyMs: number) {
  let polls = 0;
  const poll = () => ((polls += 1), clock.after(everyMs, poll));
  clock.after(everyMs, poll);
  return async (withinMs: number) => {
    const before = polls;
    await real.sleep(withinMs);
    return polls - before;
  };
}

test('in a busy process, only the parts with work poll, and those that no look watches', async () => {
  const { real, rest } = setUp();
  const watching = rest.watch(
    async () => (rest.stirPart({ kind: 'timers', name: 'busy' }), true),
    ['timers', 'service'],
  );
  const clocks = [
    restingPart(rest.clockOf('busy'), 'timers').clock,
    restingPart(rest.clockOf('quiet'), 'timers').clock,
    pollingClock(rest.clockOf('quiet')),
    restingPart(rest.clockOf('quiet'), 'parking').clock,
  ];
  const counters = clocks.map((clock) => pollOn(real, clock, 250));
  await real.sleep(5_100);
  expect(await Promise.all(counters.map((count) => count(60_000)))).toEqual([240, 0, 0, 240]);
  await watching.stop();
});

test('a slow poll runs after the last work of its part, however long that is over', async () => {
  const { real, rest } = setUp();
  const watching = rest.watch(async () => true, ['service']);
  const count = pollOn(real, pollingClock(rest.clockOf('rooms')), 30_000);
  await real.sleep(100_000);
  rest.stirPart({ kind: 'service', name: 'rooms' });
  expect([await count(1_000), await count(30_000), await count(600_000)]).toEqual([1, 1, 0]);
  await watching.stop();
});

test('all parts poll while the looks fail, but a database that is only slow wakes none of them', async () => {
  const real = new VirtualClock();
  const rest = new Rest(real, { heedsSlowLooks: false });
  let look = () => real.sleep(2_500).then(() => true);
  const watching = rest.watch(() => look(), ['timers']);
  const count = pollOn(real, restingPart(rest.clockOf('rooms'), 'timers').clock, 250);
  await real.sleep(5_000);
  expect(await count(60_000)).toBe(0);
  look = () => Promise.reject(new Error('a table is locked'));
  await real.sleep(10_100);
  expect(await count(10_000)).toBe(40);
  look = async () => true;
  await real.sleep(5_000);
  expect(await count(60_000)).toBe(0);
  await watching.stop();
});
