import { expect, test } from '@jest/globals';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { newEvents, TOPIC } from './conformance/harness.ts';
import { memoryEventStore } from './memory/store.ts';
import { outboxChannel } from './outbox.ts';

/** Appends two events at each time, of which so many are not awaited. @returns when the relay was woken */
async function wakesAfter(appends: [atMs: number, unawaited: number][]): Promise<number[]> {
  const [clock, wakeup] = [new VirtualClock(), localWakeup()];
  const store = memoryEventStore({ topic: TOPIC, name: 'test', clock, wakeup });
  const start = clock.now();
  const wakes: number[] = [];
  wakeup.listen(outboxChannel('test', 'log'), () => wakes.push(clock.now() - start));
  for (const [atMs, unawaited] of appends) {
    await clock.sleep(start + atMs - clock.now());
    await store.append([{ stream: 's', expected: 'any', events: newEvents(2), unawaited }]);
  }
  await clock.sleep(1_000);
  return wakes;
}

test('a commit with an awaited event wakes the relay at once', async () => {
  expect(
    await wakesAfter([
      [0, 0],
      [10, 1],
    ]),
  ).toEqual([0, 10]);
});

test('events that nobody waits for go with the next awaited one', async () => {
  expect(
    await wakesAfter([
      [0, 2],
      [20, 0],
    ]),
  ).toEqual([20]);
});

test('events that nobody waits for are published 50 ms after the first of them', async () => {
  expect(
    await wakesAfter([
      [0, 2],
      [40, 2],
      [60, 2],
    ]),
  ).toEqual([50, 110]);
});
