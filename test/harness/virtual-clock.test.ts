import { getEventListeners } from 'node:events';
import { expect, test } from '@jest/globals';
import { VirtualClock } from './virtual-clock.ts';

test('a sleep that has ended leaves no listener on its signal', async () => {
  const { signal } = new AbortController();
  await new VirtualClock().sleep(1_000, signal);
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});

test('timers run in the order of their times, and cancelling one that has run cancels no other', async () => {
  const clock = new VirtualClock();
  const ran: string[] = [];
  clock.after(30, () => ran.push('last'));
  const cancelFirst = clock.after(10, () => ran.push('first'));
  clock.after(10, () => ran.push('second'));
  const cancelAnother = clock.after(20, () => ran.push('cancelled'));
  cancelAnother();
  await clock.sleep(10);
  cancelFirst();
  await clock.sleep(20);
  expect(ran).toEqual(['first', 'second', 'last']);
});
