import { expect, test } from '@jest/globals';
import { VirtualClock } from '../../test/virtual-clock.ts';
import { pollingClock } from './clock.ts';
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
