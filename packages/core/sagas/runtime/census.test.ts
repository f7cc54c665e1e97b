import { expect, test } from '@jest/globals';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import { createCensus } from './census.ts';

/** Returns the census of a store whose number of open sagas, and whose delay, a test can change. */
function open(countMs: number) {
  const clock = new VirtualClock();
  const world = { sagas: 16, countMs, isAway: false };
  const answer = async (ms: number) => {
    if (world.isAway) await new Promise(() => undefined);
    if (ms > 0) await clock.sleep(ms);
  };
  const store: Pick<EventStore, 'countTimers' | 'findLevels'> = {
    async countTimers({ text }) {
      await answer(world.countMs / 3);
      return text.includes('step') ? [{ text: 'pay', timers: world.sagas, since: 0 }] : [];
    },
    findLevels: () => answer(0).then(() => []),
  };
  const read = createCensus(store, clock);
  const readSagas = async () => (await read())?.waiting[0]?.sagas;
  const scrape = async (times: number) => {
    for (let at = 0; at < times; at += 1) await readSagas().then(() => clock.sleep(15_000));
  };
  return { world, readSagas, scrape };
}

test('slow counts during an outage are not used again', async () => {
  const { world, readSagas, scrape } = open(0);
  await scrape(10);
  world.countMs = 2_400;
  await scrape(3);
  Object.assign(world, { sagas: 40, countMs: 0 });
  expect(await readSagas()).toBe(40);
});

test.each([0, 3_000])('there is no count while the store hangs, if a count takes %i ms', async (countMs) => {
  const { world, readSagas, scrape } = open(countMs);
  await scrape(9);
  expect(await readSagas()).toBe(16);
  world.isAway = true;
  expect(await readSagas()).toBeUndefined();
});
