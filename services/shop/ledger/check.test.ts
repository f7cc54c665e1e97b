import { expect, test } from '@jest/globals';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { exitCode } from '@tradewind/upkeep/ledger/check-result.ts';
import { checkShop, NOT_CONCERNED } from './conformance/check-shop.ts';
import { notification, sampleRun, SAMPLE_TIME, type SampleRun } from './conformance/sample-run.ts';
import { sampleSources } from './conformance/sample-sources.ts';

const NOW = SAMPLE_TIME + 3_600_000;
const checkRun = (run: SampleRun, acknowledged: string[] = []) =>
  checkShop(sampleSources(run), { now: NOW, acknowledged: () => acknowledged });
const resultOf = async (run: SampleRun, name: string) =>
  (await checkRun(run)).invariants.find((each) => each.name === name);

test('a whole run holds; the order whose saga has not ended is in flight', async () => {
  const result = await checkRun(sampleRun());
  expect(result.invariants.filter((each) => !each.holds)).toEqual([]);
  expect(result).toMatchObject({
    holds: true,
    inFlight: 1,
    duplicatesDelivered: 0,
    orders: {
      placed: 4,
      confirmed: 1,
      cancelled: 2,
      inFlight: 1,
      parked: 0,
      cancelledBecause: { 'stock-rejected': 1, 'step-timed-out': 1 },
    },
  });
  expect(exitCode(result)).toBe(3);
});

test('every invariant has judged something: none holds for want of looking', async () => {
  const { invariants } = await checkRun(sampleRun());
  expect(invariants.filter((each) => each.judged === 0).map(({ name }) => name)).toEqual(NOT_CONCERNED);
});

test('nothing is in flight once every saga has ended', async () => {
  const run = sampleRun();
  forget(run, 'o-flying');
  const result = await checkRun(run);
  expect(result).toMatchObject({ holds: true, inFlight: 0, orders: { placed: 3 } });
  expect(exitCode(result)).toBe(0);
});

test('an event that waits in the outbox is in flight, not lost', async () => {
  const run = sampleRun();
  const [last] = run.log.payments.splice(-1);
  run.stores.payments.unpublished.add(last!.id);
  expect(await resultOf(run, 'log-holds-every-event')).toMatchObject({ holds: true, inFlight: 1 });
});

test('a record that the log has twice is counted, and nothing else', async () => {
  const run = sampleRun();
  run.log.orders.push(run.log.orders[0]!, run.log.orders[3]!);
  expect(await checkRun(run)).toMatchObject({ holds: true, duplicatesDelivered: 2 });
});

test('what is placed and logged while the ledger reads breaks nothing', async () => {
  const run = sampleRun();
  const { events } = run.stores.orders;
  run.stores.orders.events = events.filter((event) => event.correlationid !== 'o-flying');
  run.stores.orders.acknowledged.pop();
  const result = await checkShop(sampleSources(run), { now: SAMPLE_TIME });
  expect(result.invariants.filter((each) => !each.holds)).toEqual([]);
});

test.each([
  ['waits in the outbox', (run: SampleRun) => run.stores.orders.unsent.push(notification('o-sold'))],
  ['may wait in the queue', (run: SampleRun) => void (run.waiting = 1)],
  ['is a dead letter', (run: SampleRun) => run.dead.push(notification('o-sold'))],
])('a notification that %s is in flight', async (_, wait) => {
  const run = sampleRun();
  run.notifications = run.notifications.filter((each) => each.orderId !== 'o-sold');
  wait(run);
  expect(await resultOf(run, 'notifications-match')).toMatchObject({ holds: true, inFlight: 2 });
});

test('an order that a client knows of but no store is missing', async () => {
  const result = await checkRun(sampleRun(), ['o-sold', 'o-lost']);
  expect(result.invariants.filter((each) => !each.holds)).toMatchObject([
    { name: 'acknowledged-orders-exist', breaches: { count: 1, first: [{ subject: 'o-lost' }] } },
  ]);
  expect(exitCode(result)).toBe(1);
});

test('breaches are all counted, and the first ten named', async () => {
  const lost = Array.from({ length: 25 }, (_, index) => `lost-${index}`);
  const result = await checkRun(sampleRun(), lost);
  const { breaches } = result.invariants.find((each) => !each.holds)!;
  expect(breaches.count).toBe(25);
  expect(breaches.first.map((each) => each.subject)).toEqual(lost.slice(0, 10));
});

test('an order that a recovery has cancelled, since its store had lost it, breaks nothing', async () => {
  const run = sampleRun();
  const isLost = ({ id }: { id: string }) => id === 'order-o-short:1' || id === 'saga-o-short:1';
  const renumber = (event: Envelope): Envelope => {
    if (!/^(order|saga)-o-short$/.test(event.subject)) return event;
    const data = event.subject === 'order-o-short' ? { ...(event.data as object), detail: 'saga-lost' } : event.data;
    return { ...event, data, streamversion: event.streamversion! - 1 };
  };
  run.log.orders = run.stores.orders.events = run.stores.orders.events.filter((each) => !isLost(each)).map(renumber);
  run.stores.orders.acknowledged = [];
  const { invariants } = await checkRun(run);
  // `every-saga-ends` is exempt, since the sample lacks the saga engine's events that would restart the lost saga.
  expect(invariants.filter((each) => !each.holds && each.name !== 'every-saga-ends')).toEqual([]);
});

function forget(run: SampleRun, orderId: string): void {
  for (const name of ['orders', 'customers'] as const) {
    run.stores[name].events = run.stores[name].events.filter((event) => event.correlationid !== orderId);
    run.log[name] = run.log[name].filter((event) => event.correlationid !== orderId);
    run.stores[name].acknowledged = run.stores[name].acknowledged.filter((each) => each !== orderId);
  }
}
