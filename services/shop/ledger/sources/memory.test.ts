import { expect, test } from '@jest/globals';
import { notificationsQueue, topics } from '@tradewind/contracts/topology.ts';
import { SystemMemory } from '@tradewind/declaration/runtime/memory-ports.ts';
import { memoryEventStore } from '@tradewind/event-store/memory/store.ts';
import { memorySources } from '@tradewind/ledger/memory/sources.ts';
import type { LedgerSources } from '@tradewind/ledger/sources.ts';
import { memoryLog } from '@tradewind/log/memory/log.ts';
import { VirtualClock } from '../../../../test/virtual-clock.ts';
import { checkShop, shop } from '../contract/check-shop.ts';
import { notification, sampleRun, SAMPLE_TIME, storeNames, type SampleRun } from '../contract/sample-run.ts';
import { sampleSources } from '../contract/sample-sources.ts';
import { writeBook, writeHistory, writeLog, writeNotifications, writeStore } from '../contract/write-sample.ts';
import { memoryAdapters } from './memory.ts';

/** Writes the run through memory adapters, and reads it back from what they keep. */
async function throughPorts(run: SampleRun): Promise<LedgerSources> {
  const clock = new VirtualClock();
  const memory = new SystemMemory();
  for (const name of storeNames)
    await writeStore(run, name, memoryEventStore({ topic: topics[name], name, clock, durable: memory.of(name).store }));
  await writeLog(run, memoryLog({ clock, durable: memory.log }));
  const { book, history, notices } = memoryAdapters(memory);
  await Promise.all([writeBook(run, book), writeHistory(run, history), writeNotifications(run, notices)]);
  return memorySources(shop, memory, clock);
}

test('a run reads the same through ports as from its lists', async () => {
  const direct = await checkShop(sampleSources(sampleRun()), { now: SAMPLE_TIME });
  expect(direct.holds).toBe(true);
  expect(await checkShop(await throughPorts(sampleRun()), { now: SAMPLE_TIME })).toEqual(direct);
});

test('what waits in the outboxes is in flight', async () => {
  const run = sampleRun();
  const [last] = run.log.payments.splice(-1);
  run.stores.payments.unpublished.add(last!.id);
  run.notifications.shift();
  run.stores.orders.unsent.push(notification('o-sold'));
  const { holds, invariants } = await checkShop(await throughPorts(run), { now: SAMPLE_TIME });
  expect(holds).toBe(true);
  expect(invariants.filter((each) => each.inFlight > 0).map(({ name, inFlight }) => [name, inFlight])).toEqual(
    expect.arrayContaining([
      ['log-holds-every-event', 1],
      ['notifications-match', 2],
    ]),
  );
});

test('what is broken in a store is seen through its ports', async () => {
  const run = sampleRun();
  run.stores.payments.events.pop();
  run.book.pop();
  const { invariants } = await checkShop(await throughPorts(run), { now: Infinity });
  expect(invariants.filter((each) => !each.holds).map((each) => [each.name, each.breaches.first[0]?.subject])).toEqual([
    ['log-holds-every-event', 'payment-o-late'],
    ['cancelled-orders-hold-nothing', 'o-late'],
    ['payments-match-orders', 'payments'],
    ['provider-book-agrees', 'o-late'],
  ]);
});

test('while the queue of notifications has no leader, the check fails instead of taking the queue for empty', async () => {
  const sources = sampleSources(sampleRun());
  const depth = { queue: notificationsQueue, ready: null, unsettled: null, retrying: null, dead: null };
  const tasks = { ...sources.tasks, depths: async () => [depth] };
  await expect(checkShop({ ...sources, tasks }, { now: SAMPLE_TIME })).rejects.toMatchObject({
    code: 'tasks-unavailable',
    canRetry: true,
  });
});
