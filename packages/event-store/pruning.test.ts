import { expect, test } from '@jest/globals';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { memoryEventStore } from './memory/store.ts';
import { startPruning } from './pruning.ts';

const logger = systemLogger({ level: 'silent' });

test('an answer is kept for as long as promised, and then forgotten', async () => {
  const clock = new VirtualClock();
  const store = memoryEventStore({ topic: 't', name: 'n', clock });
  const upkeep = startPruning({ store, clock, logger }, { responseRetentionMs: 1_000, intervalMs: 100 });
  const key = { scope: 's', key: 'k' };
  await store.append([], {
    response: { ...key, fingerprint: 'f', status: 202, headers: {}, body: null, at: clock.now() },
  });
  await clock.sleep(900);
  expect(await store.findResponse('s', 'k')).toMatchObject({ status: 202 });
  await clock.sleep(300);
  expect(await store.findResponse('s', 'k')).toBeUndefined();
  await upkeep.stop();
});

test('a store that does not answer is asked again in the next round', async () => {
  const clock = new VirtualClock();
  let asked = 0;
  const store = {
    prune: () => {
      asked += 1;
      return Promise.reject(new Error('down'));
    },
  };
  const upkeep = startPruning({ store, clock, logger }, { intervalMs: 100 });
  await clock.sleep(250);
  expect(asked).toBe(2);
  await upkeep.stop();
});

test('neither a clock that is ahead nor a period that has not cut the log yet prunes anything sooner', async () => {
  const clock = new VirtualClock();
  const [now, pruned] = [clock.now() - 86_400_000, [] as object[]];
  const store = { readClock: async () => now, prune: async (before: object) => void pruned.push(before) };
  const settings = { responseRetentionMs: 1_000, inboxRetentionMs: 2_000, intervalMs: 100 };
  const upkeep = startPruning({ store, clock, logger }, { ...settings, readLogStart: async () => now - 9_000 });
  await clock.sleep(150);
  expect(pruned).toEqual([{ answers: now - 1_000, inbox: now - 9_000 }]);
  await upkeep.stop();
});
