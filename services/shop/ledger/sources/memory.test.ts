import { expect, test } from '@jest/globals';
import { notificationsQueue } from '@tradewind/contracts/topology.ts';
import { CommandAnswered } from '@tradewind/core/commands/engine-events.ts';
import { part } from '@tradewind/core/parts/custom.ts';
import { engine } from '@tradewind/core/sagas/domain/events.ts';
import { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import { service } from '@tradewind/core/services/service.ts';
import { assembleSystem } from '@tradewind/core/systems/system.ts';
import { memoryEventStore } from '@tradewind/event-store/memory/store.ts';
import { memoryLog } from '@tradewind/log/memory/log.ts';
import { encode } from '@tradewind/messages/codec.ts';
import { contract, type EventType } from '@tradewind/messages/contract.ts';
import { PARTITIONS, topicOf } from '@tradewind/messages/names.ts';
import { check } from '@tradewind/upkeep/ledger/check.ts';
import { memorySources } from '@tradewind/upkeep/ledger/memory/sources.ts';
import type { LedgerSources } from '@tradewind/upkeep/ledger/sources.ts';
import { z } from 'zod';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import { checkShop, shop } from '../conformance/check-shop.ts';
import { writtenStores } from '../conformance/sample-notifications.ts';
import { notification, sampleRun, SAMPLE_TIME, type SampleRun } from '../conformance/sample-run.ts';
import { sampleSources } from '../conformance/sample-sources.ts';
import { writeBook, writeLog, writeStore } from '../conformance/write-sample.ts';
import { writeViewsInMemory } from '../conformance/write-views.ts';
import { memoryAdapters } from './memory.ts';

/** Writes the run through memory adapters, and reads it back from what they keep. */
async function throughPorts(run: SampleRun, memory = new SystemMemory()): Promise<LedgerSources> {
  const clock = new VirtualClock();
  for (const name of writtenStores)
    await writeStore(
      run,
      name,
      memoryEventStore({ topic: topicOf(name), name, clock, durable: memory.of(name).store }),
    );
  await writeLog(run, memoryLog({ clock, durable: memory.log }));
  const { book } = memoryAdapters(memory);
  await Promise.all([writeBook(run, book), writeViewsInMemory(run, memory)]);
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

test("an added service and the engine's events and levels break nothing, and the added store is checked", async () => {
  const clock = new VirtualClock();
  const memory = new SystemMemory();
  const sources = await throughPorts(sampleRun(), memory);
  const screening = contract('screening', { events: { Cleared: z.object({ orderId: z.string() }) } });
  const system = assembleSystem(shop, [...shop.services, service(screening, [part({ create: () => ({}) })])]);
  await memoryLog({ clock, durable: memory.log }).ensureTopics([
    { name: topicOf('screening'), partitions: PARTITIONS },
  ]);
  const append = (name: string, stream: string, { definition }: EventType, data: object) => {
    const lineage = { correlationid: 'o-flying', causationid: 'cause', partitionkey: 'o-flying' };
    const events = [encode(definition, data, { ...lineage, id: stream, source: name, now: SAMPLE_TIME })];
    const store = memoryEventStore({ topic: topicOf(name), name, clock, durable: memory.of(name).store });
    return store.append([{ stream, expected: 'any', events }], {
      levels: [{ name: `receipt:${stream}`, expected: 0, data: {} }],
    });
  };
  await append('screening', 'screen:o-flying', screening.Cleared, { orderId: 'o-flying' });
  await append('inventory', 'answers:o-flying', CommandAnswered, { outcome: 'done' });
  await append('orders', 'saga-o-flying', engine.SagaStepDone, { step: 'screen' });
  expect(await check(system, sources, { now: Infinity })).toMatchObject({ holds: true, orders: { placed: 4 } });

  memory.of('screening').store.relayPosition = Infinity;
  const { invariants } = await check(system, sources, { now: Infinity });
  expect(invariants.filter((each) => !each.holds)).toMatchObject([
    { name: 'log-holds-every-event', breaches: { first: [{ subject: 'screen:o-flying' }] } },
  ]);
});
