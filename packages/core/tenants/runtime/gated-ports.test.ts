import { expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { memoryEventStore } from '@tradewind/event-store/memory/store.ts';
import { memoryLog } from '@tradewind/log/memory/log.ts';
import { memoryParkingLot } from '@tradewind/log/parking/memory/lot.ts';
import { waitsBehind } from '@tradewind/log/parking/port.ts';
import type { Log } from '@tradewind/log/port.ts';
import { memoryTasks } from '@tradewind/tasks/memory/tasks.ts';
import { Registry } from 'prom-client';
import { contract, id, service, worker, z } from 'tradewind';
import { HISTORY_PARTITION, toHistoryRecord } from '../../retention/history.ts';
import type { ServicePorts } from '../../services/runtime/service-ports.ts';
import { stagePorts } from '../../services/runtime/staged-ports.ts';
import type { Closures } from '../closures.ts';
import { toPlaceholder } from '../deletion-events.ts';

const TIME = '2027-01-01T00:00:00.000Z';
const nothing = () => Promise.resolve();
const closures: Closures = {
  list: async () => [
    { tenant: 'north', state: 'deleted', by: 'olga', at: TIME },
    { tenant: 'south', state: 'suspended', by: 'olga', at: TIME },
  ],
  advance: nothing,
  resume: nothing,
  close: nothing,
};
const wakeup = localWakeup();
const [north, south] = ['north', 'south'].map((tenant, at) => ({
  ...toPlaceholder({ id: `e${at}`, source: '/inn', time: TIME }, `${tenant}/1`),
  type: 'tradewind.inn.held.v1',
  tenant,
  streamversion: 1,
}));
const both = [north!, south!];
const inn = contract('inn', { commands: { Hold: z.object({ roomId: id }) } });
const declared = service(inn, [worker(inn.Hold, { run: () => undefined })]);

/** Returns the ports that the parts of a service with tenants get. */
function gated<Given extends Partial<ServicePorts>>(adapters: Given): Given {
  const runtime = { clock, random, logger: systemLogger({ level: 'silent' }), metrics: new Registry() };
  const ports: object = stagePorts(
    { ...declared, tenants: true },
    { wakeup, closures, ...adapters },
    runtime,
    {},
  ).ofParts;
  return ports as Given;
}

test("a reader gets a placeholder at the offset of a deleted tenant's record", async () => {
  const { log } = gated({ log: memoryLog({ clock }) });
  await log.ensureTopics([{ name: 'inn', partitions: 1 }]);
  await log.publish(
    'inn',
    both.map((envelope) => ({ key: envelope.partitionkey, envelope })),
  );
  const read = await log.read('inn', 0, 0, 10);
  expect(read).toMatchObject([
    { offset: 0, envelope: { id: 'e0' } },
    { offset: 1, envelope: south },
  ]);
  expect(JSON.stringify(read[0])).not.toMatch(/north|streamversion/);
  const delivered = Promise.withResolvers();
  const subscription = await log.subscribe({ group: 'desk', topics: ['inn'] }, async (batch) =>
    delivered.resolve(batch),
  );
  expect(await delivered.promise.finally(() => subscription.stop())).toEqual(read);
  await log.close();
});

test("a deleted tenant's appends fail, and its timers hold up no others", async () => {
  const raw = memoryEventStore({ topic: 'inn', name: 'inn', clock, wakeup });
  const { store } = gated({ store: raw });
  const appends = both.map((event) => store.append([{ stream: event.subject, expected: 0, events: [event] }]));
  expect(await Promise.allSettled(appends)).toMatchObject([{ reason: { code: 'tenant-deleted' } }, { value: [1] }]);
  const set = ['north/1', 'north/2', 'north/3', 'south/1'].map((id, dueAt) => ({
    id,
    dueAt,
    data: { saga: 'stay', id },
  }));
  await store.append([], { timers: { set } });
  expect(await raw.listTimers('', 9)).toMatchObject([{ id: 'south/1' }]);
  await raw.append([], { timers: { set } });
  expect(await store.dueTimers(10, 2)).toMatchObject([{ id: 'south/1' }]);
});

test("a deleted tenant's commands reach no handler", async () => {
  const { tasks } = gated({ tasks: memoryTasks({ clock, random }) });
  await tasks.declare({
    exchanges: [{ name: 'x', kind: 'direct' }],
    queues: [{ name: inn.Hold.queue }],
    bindings: [{ exchange: 'x', queue: inn.Hold.queue, pattern: inn.Hold.queue }],
  });
  await tasks.publish(both.map((envelope) => ({ exchange: 'x', routingKey: inn.Hold.queue, envelope })));
  const first = Promise.withResolvers();
  const consumer = await tasks.consume(
    inn.Hold.queue,
    { prefetch: 1 },
    async ({ envelope }) => (first.resolve(envelope.tenant), { type: 'done' }),
  );
  expect(await first.promise.finally(() => consumer.stop())).toBe('south');
  await tasks.close();
});

test('late work leaves no receipt, error, snapshot or parked record of a deleted tenant', async () => {
  const [raw, queue] = [memoryEventStore({ topic: 'inn', name: 'inn', clock, wakeup }), memoryTasks({ clock, random })];
  const { store, lot, tasks } = gated({ store: raw, tasks: queue, lot: memoryParkingLot({ clock }) });
  for (const [offset, envelope] of both.entries()) {
    const { tenant, subject: key } = envelope;
    await raw.append([{ stream: key, expected: 0, events: [envelope] }]);
    await store.saveSnapshot(key, { version: 1, schema: 's', state: tenant });
    await lot.park('desk', {
      record: { topic: 'inn', partition: 0, offset, key, envelope, at: 0 },
      key,
      failure: waitsBehind(0),
      at: 0,
    });
    for (const [id, data] of [
      [`inn.stay:pay:0:${key}`, {}],
      [`inn.on.held:${envelope.id}`, { begun: { tenant } }],
    ] as const)
      await store.append([], { levels: [{ name: `receipt:${id}`, expected: 0, data }] }).catch(nothing);
  }
  await tasks.declare({
    exchanges: [{ name: 'x', kind: 'direct' }],
    queues: [{ name: inn.Hold.queue }],
    bindings: [{ exchange: 'x', queue: inn.Hold.queue, pattern: inn.Hold.queue }],
  });
  await tasks.publish(both.map((envelope) => ({ exchange: 'x', routingKey: inn.Hold.queue, envelope })));
  const last = Promise.withResolvers<void>();
  const consumer = await tasks.consume(inn.Hold.queue, { prefetch: 1 }, async ({ envelope }) => {
    if (envelope.tenant === 'south') last.resolve();
    return { type: 'dead', reason: 'refused' };
  });
  await last.promise.then(() => consumer.stop()).then(() => tasks.close());

  expect((await raw.listLevels('', '', 9)).map(({ name }) => name)).toEqual([
    'failure:e1',
    'receipt:inn.on.held:e1',
    'receipt:inn.stay:pay:0:south/1',
  ]);
  const loaded = await raw.load(both.map(({ subject: stream }) => ({ stream, snapshotSchema: 's' })));
  expect(loaded.map(({ snapshot }) => snapshot?.state)).toEqual([undefined, 'south']);
  expect(await lot.list('desk', { limit: 9 })).toMatchObject([{ key: 'south/1' }]);
});

test("a rebuild gets placeholders for a deleted tenant's events that the log has dropped", async () => {
  const history = both.map((event, at) => toHistoryRecord('inn', { position: at + 1, event }));
  const { log } = gated({ log: { ...memoryLog({ clock }), read: async () => history } as Log });
  const read = await log.read('inn', HISTORY_PARTITION, 0, 10);
  expect(read.map(({ envelope }) => envelope.tenant)).toEqual([undefined, 'south']);
});
