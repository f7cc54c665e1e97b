import { beforeEach, expect, test } from '@jest/globals';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { localWakeup } from '../wakeup.ts';
import { keyedChannel } from './channels.ts';
import { Expectation, SLOW_POLL_MS } from './expectation.ts';
import { SharedWakeup } from './shared-wakeup.ts';

const POLL_MS = 50;
const CHANNEL = keyedChannel('loaves', 'rye');

let clock: VirtualClock;
let processes: Map<string, SharedWakeup | undefined>;
let sent: string[];

function start(self: string): SharedWakeup {
  const present = () => [...processes.keys()].filter((name) => name !== self);
  const send = (message: string) => {
    sent.push(message);
    for (const name of present()) clock.after(1, () => processes.get(name)?.receive(message));
  };
  const wakeup = new SharedWakeup(localWakeup(), clock, { self, present, send });
  processes.set(self, wakeup);
  return wakeup;
}

/** Returns a waiter of which all processes that answer have heard. */
async function waitIn(wakeup: SharedWakeup): Promise<Expectation> {
  await clock.sleep(5);
  const waiter = new Expectation(wakeup);
  waiter.listen([CHANNEL]);
  waiter.pauseMs(POLL_MS);
  await clock.sleep(5);
  waiter.rearm();
  return waiter;
}

beforeEach(() => void ([clock, processes, sent] = [new VirtualClock(), new Map(), []]));

test('a waiter polls until every other process has answered, and looks again at an answer', async () => {
  const [one] = [start('one'), start('two'), processes.set('silent', undefined)];
  const waiter = await waitIn(one);
  expect(waiter.pauseMs(POLL_MS)).toBe(POLL_MS);
  start('silent');
  await clock.sleep(5);
  waiter.rearm();
  expect(waiter.pauseMs(POLL_MS)).toBe(POLL_MS);
  await clock.sleep(5);
  expect(waiter.signal.aborted).toBe(true);
  expect(waiter.pauseMs(POLL_MS)).toBe(SLOW_POLL_MS);
});

test('hints go on for as long as somebody waits, and cease afterwards', async () => {
  const [one, two] = [start('one'), start('two')];
  const waiter = await waitIn(one);
  for (let poll = 0; poll < 20; poll += 1) await clock.sleep(waiter.pauseMs(POLL_MS), waiter.signal);
  expect(waiter.signal.aborted).toBe(false);
  two.wake(CHANNEL);
  await clock.sleep(5);
  expect(waiter.rearm()).toBe(true);
  await clock.sleep(30_000);
  sent = [];
  two.wake(CHANNEL);
  expect(sent).toEqual([]);
  expect(waiter.pauseMs(POLL_MS)).toBe(POLL_MS);
});

test('a waiter looks and asks again when another process has started its services anew', async () => {
  const [one] = [start('one'), start('two')];
  const waiter = await waitIn(one);
  const again = start('two');
  await clock.sleep(5);
  expect(waiter.signal.aborted).toBe(true);
  expect(waiter.pauseMs(POLL_MS)).toBe(POLL_MS);
  await clock.sleep(5);
  again.wake(CHANNEL);
  await clock.sleep(5);
  expect(waiter.rearm()).toBe(true);
});

test('a flood of hints is sent as their family, which still wakes each waiter', async () => {
  const [one, two] = [start('one'), start('two')];
  const waiter = await waitIn(one);
  sent = [];
  for (let loaf = 0; loaf < 5_000; loaf += 1) two.wake(keyedChannel('loaves', `${loaf}`));
  two.wake(CHANNEL);
  await clock.sleep(5);
  expect(new Set(sent).size).toBe(1_001);
  expect(waiter.signal.aborted).toBe(true);
});

test('a process that is alone sends nothing, and relies on its own hints', async () => {
  const one = start('one');
  sent = [];
  const waiter = await waitIn(one);
  one.wake(CHANNEL);
  expect({ pauseMs: waiter.pauseMs(POLL_MS), isHinted: waiter.rearm(), sent }).toEqual({
    pauseMs: SLOW_POLL_MS,
    isHinted: true,
    sent: [],
  });
});
