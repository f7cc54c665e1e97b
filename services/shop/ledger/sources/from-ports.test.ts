import { expect, test } from '@jest/globals';
import { memoryEventStore } from '@tradewind/event-store/memory/store.ts';
import type { Outbox } from '@tradewind/event-store/outbox.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { notificationsQueue, topics } from '@tradewind/contracts/topology.ts';
import { memoryLog } from '@tradewind/log/memory/log.ts';
import { memoryNotifications } from '@tradewind/notifications/model/memory/model.ts';
import { memoryReadModel } from '@tradewind/order-history/read-model/memory/read-model.ts';
import { createMemoryChargeStore } from '@tradewind/payments/provider/memory/charge-store.ts';
import { VirtualClock } from '../../../../test/virtual-clock.ts';
import { check } from '../check.ts';
import { notification, sampleRun, SAMPLE_TIME, type SampleRun } from '../contract/sample-run.ts';
import { sampleSources } from '../contract/sample-sources.ts';
import { writeBook, writeHistory, writeLog, writeNotifications, writeStore } from '../contract/write-sample.ts';
import { storeNames, type LedgerSources, type StoreName } from '../ledger-sources.ts';
import { bookSource, notificationsSource, orderHistorySource, storeSource } from './from-ports.ts';

/** Writes the run to memory adapters, and reads it back through their ports. */
async function throughPorts(run: SampleRun): Promise<LedgerSources> {
  const clock = new VirtualClock();
  const stores = {} as Record<StoreName, EventStore & Outbox>;
  for (const name of storeNames) {
    stores[name] = memoryEventStore({ topic: topics[name], name, clock });
    await writeStore(run, name, stores[name]);
  }
  const log = memoryLog({ clock });
  await writeLog(run, log);
  const book = createMemoryChargeStore();
  const history = memoryReadModel();
  const notices = memoryNotifications();
  await Promise.all([writeBook(run, book), writeHistory(run, history), writeNotifications(run, notices)]);
  return {
    ...sampleSources(run),
    log,
    stores: Object.fromEntries(
      storeNames.map((name) => [name, storeSource(stores[name], () => run.stores[name].acknowledged)]),
    ) as LedgerSources['stores'],
    provider: bookSource(book),
    orderHistory: orderHistorySource(history),
    notifications: notificationsSource(notices),
  };
}

test('a run reads the same through ports as from its lists', async () => {
  const direct = await check(sampleSources(sampleRun()), { now: SAMPLE_TIME });
  expect(direct.holds).toBe(true);
  expect(await check(await throughPorts(sampleRun()), { now: SAMPLE_TIME })).toEqual(direct);
});

test('what waits in the outboxes is in flight', async () => {
  const run = sampleRun();
  const [last] = run.log.payments.splice(-1);
  run.stores.payments.unpublished.add(last!.id);
  run.notifications.shift();
  run.stores.orders.unsent.push(notification('o-sold'));
  const { holds, invariants } = await check(await throughPorts(run), { now: SAMPLE_TIME });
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
  const { invariants } = await check(await throughPorts(run), { now: Infinity });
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
  await expect(check({ ...sources, tasks }, { now: SAMPLE_TIME })).rejects.toMatchObject({
    code: 'tasks-unavailable',
    canRetry: true,
  });
});
