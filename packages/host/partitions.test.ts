import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { assembleSystem } from '@tradewind/core/systems/system.ts';
import { MemoryPartition, MemoryTopic } from '@tradewind/log/memory/durable.ts';
import { check } from '@tradewind/upkeep/ledger/check.ts';
import { memorySources } from '@tradewind/upkeep/ledger/memory/sources.ts';
import { aggregate, contract, get, post, service, system, view, z } from 'tradewind';
import { SystemTestBed, type Replica } from '../../test/harness/system-test-bed.ts';

const tick = z.object({ meterId: z.string(), count: z.int() });
const meters = contract('meters', { commands: { Tick: tick.omit({ count: true }) }, events: { Ticked: tick } });
const writer = service(meters, [
  aggregate(meters, 'meter', {
    id: 'meterId',
    initial: { count: 0 },
    decide: { Tick: ({ meterId }, { count }) => meters.Ticked({ meterId, count: count + 1 }) },
    evolve: { Ticked: (_, { count }) => ({ count }) },
  }),
  post('/ticks', meters.Tick),
]);
const latest = view('latest', { from: [meters], row: tick, key: 'meterId', on: { Ticked: (_, data) => data } });
const reader = service(contract('displays'), [latest, get('/latest/{meterId}', latest)]);
const metering = assembleSystem(system('metering', { services: [writer, reader] }), [writer, reader]);

const TOPIC = 'tradewind.meters';
const METERS = Array.from({ length: 60 }, (_, n) => `meter-${n}`);

let bed: SystemTestBed;
beforeEach(() => void (bed = new SystemTestBed()));
afterEach(() => bed.stop());

const partitions = () => bed.memory.log.topic(TOPIC).partitions;
const used = () => partitions().filter(({ next }) => next > 0).length;
const waiting = () => bed.memory.of('meters').store.waitingEvents().length;
const addPartitions = (count: number) =>
  partitions().push(...Array.from({ length: count }, () => new MemoryPartition()));
const withPartitions = (count: number) => ({ ports: () => ({ partitions: count }) });
const shows = async ({ metrics }: Replica, name: string, value: number) =>
  (await metrics.metrics()).includes(`${name}{topic="${TOPIC}"} ${value}\n`);

async function tickAll(at: Replica): Promise<void> {
  for (const meterId of METERS) expect((await bed.request(at, 'POST /ticks', { body: { meterId } })).status).toBe(200);
}

async function expectSettled(display: Replica, count: number): Promise<void> {
  for (const id of METERS)
    await bed.clock.until(async () => (await bed.request(display, `GET /latest/${id}`)).body.count === count);
  const verdict = await check(metering, memorySources(metering, bed.memory, bed.clock), { now: Infinity });
  expect(verdict).toMatchObject({ holds: true });
}

test('with 12 partitions six replicas all have work, whatever number they are set to themselves', async () => {
  const first = await bed.start(writer, withPartitions(12));
  const displays = await Promise.all([1, 2, 3, 4, 5, 6].map((n) => bed.start(reader, withPartitions(n))));
  for (const display of displays)
    await bed.clock.until(async () => /^log_partitions_assigned\{.*\} 2$/m.test(await display.metrics.metrics()));
  await tickAll(first);
  await expectSettled(displays[0]!, 1);
  expect(used()).toBe(12);
});

test('partitions that are added under running services are reported, and stay empty', async () => {
  const both = [await bed.start(writer), await bed.start(reader)] as const;
  await tickAll(both[0]);
  addPartitions(8);
  for (const each of both) {
    await bed.clock.until(() => shows(each, 'log_topic_partitions', 12));
    expect(await shows(each, 'log_topic_partitions_expected', 4)).toBe(true);
  }
  await tickAll(both[0]);
  await expectSettled(both[1], 2);
  expect(used()).toBe(4);
});

test('partitions that were added while a service was down are reported, and stay empty', async () => {
  const before = await bed.start(writer);
  await tickAll(before);
  await before.stop();
  addPartitions(8);
  const after = await bed.start(writer, withPartitions(12));
  await tickAll(after);
  await expectSettled(await bed.start(reader), 2);
  expect(used()).toBe(4);
  expect(await shows(after, 'log_topic_partitions', 12)).toBe(true);
  expect(await shows(after, 'log_topic_partitions_expected', 4)).toBe(true);
});

test('events wait in the outbox while a topic has fewer partitions than it had', async () => {
  const before = await bed.start(writer, withPartitions(6));
  await bed.clock.until(() => shows(before, 'log_topic_partitions_expected', 6));
  await before.stop();
  bed.memory.log.topics.set(TOPIC, new MemoryTopic({ name: TOPIC, partitions: 2 }));
  await tickAll(await bed.start(writer));
  await bed.clock.sleep(10_000);
  expect([waiting(), used()]).toEqual([METERS.length, 0]);
  addPartitions(4);
  await expectSettled(await bed.start(reader), 1);
});
