import { expect, test } from '@jest/globals';
import { SharedWakeup } from '@tradewind/chassis/hints/shared-wakeup.ts';
import { HintedWaiters } from '@tradewind/chassis/hints/waiters.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import * as fc from 'fast-check';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import { gate, messageNumber } from '../../conformance/harness.ts';
import { MODEL_TOPIC, ModelBrokers } from '../../conformance/model-brokers.ts';
import { PartitionConsumer } from '../../group/partition-consumer.ts';
import type { Waiters } from '../../port.ts';
import { KafkaCluster } from '../cluster.ts';
import { ConnectionPool } from '../connection-pool.ts';
import { Prefetcher } from './prefetcher.ts';
import { SharedFetcher } from './shared-fetcher.ts';

interface GroupOptions {
  batch?: number;
  /** Is awaited in each batch. */
  work?: () => Promise<unknown>;
  waiters?: Waiters | undefined;
}

function openProcess(partitions: number) {
  const clock = new VirtualClock({ turns: 5 });
  const brokers = new ModelBrokers(clock, partitions);
  const connections = new ConnectionPool({ clock, connect: brokers.connect, connection: { clientId: 'test' } });
  const cluster = new KafkaCluster({ clock, connections, bootstrap: brokers.bootstrap, tryMs: 5_000 });
  const fetcher = new SharedFetcher({ cluster, clock, isForeign: false });
  const started = new DisposableStack();

  /** Starts a group that reads all partitions from their beginning. */
  function startGroup({ batch = 50, work, waiters }: GroupOptions = {}) {
    const prefetcher = new Prefetcher({ fetcher, clock, batch, gatherMs: 0, waiters });
    const seen = brokers.ends.map((): number[] => []);
    const batchesAt: number[] = [];
    for (const partition of seen.keys()) {
      const lease = { group: 'g', member: 'm', topic: MODEL_TOPIC, partition, epoch: 1 };
      const consumer = new PartitionConsumer(
        { lease, position: 0 },
        {
          clock,
          store: { commit: async () => true },
          async handle(records) {
            batchesAt.push(clock.elapsed());
            await work?.();
            seen[partition]!.push(...records.map(messageNumber));
          },
          hasValidLease: () => true,
          onIdle: (idle) => prefetcher.notify(idle),
          listen: () => () => undefined,
        },
      );
      prefetcher.add(consumer);
    }
    const stop = started.adopt(
      () => prefetcher.stop(),
      (each) => each(),
    );
    const hasAll = () => seen.every(({ length }, partition) => length >= brokers.ends[partition]!);
    return { seen, batchesAt, hasAll, stop };
  }

  const all = () => brokers.ends.map((length) => Array.from({ length }, (_, offset) => offset));
  async function appendSteadily(times: number, everyMs = 20) {
    for (let n = 0; n < times; n += 1) {
      brokers.append(n % partitions, 1);
      await clock.sleep(everyMs);
    }
  }
  const waiters = new HintedWaiters('views', clock, new SharedWakeup(localWakeup(), clock));
  const close = () => started.dispose();
  return { clock, brokers, cluster, waiters, startGroup, all, appendSteadily, [Symbol.dispose]: close };
}

test('three groups of a process fetch each record once, and a request names only the partition that has moved', async () => {
  using process = openProcess(48);
  const { clock, brokers } = process;
  const groups = [process.startGroup(), process.startGroup(), process.startGroup()];
  await clock.sleep(100);
  const before = brokers.requests.length;
  await process.appendSteadily(60);
  for (const { seen } of groups) expect(seen).toEqual(process.all());
  expect(brokers.recordsSent).toBe(60);
  expect(brokers.requests.slice(before).map(({ wanted }) => wanted.length)).toEqual(Array(60).fill(1));
});

test('a group whose handler hangs holds up no other, and shares their fetches again once it has caught up', async () => {
  using process = openProcess(2);
  const { clock, brokers } = process;
  const hang = gate();
  const [quick, slow] = [process.startGroup(), process.startGroup({ batch: 3, work: () => hang.opened })];
  await process.appendSteadily(100);
  expect(quick.seen).toEqual(process.all());
  hang.open();
  await clock.until(slow.hasAll);
  await clock.sleep(8_000);
  const before = brokers.recordsSent;
  await process.appendSteadily(20);
  expect([quick.seen, slow.seen]).toEqual([process.all(), process.all()]);
  expect(brokers.recordsSent - before).toBe(20);
});

test('more groups at different offsets than a broker has lanes take turns, and the one at the end stays current', async () => {
  using process = openProcess(1);
  const { clock, brokers } = process;
  brokers.append(0, 5_000);
  const current = process.startGroup({ batch: 10_000 });
  await clock.until(current.hasAll);
  const late = [];
  for (let n = 0; n < 5; n += 1) {
    late.push(process.startGroup({ batch: 10_000 }));
    await clock.sleep(30);
  }
  brokers.append(0, 1);
  await clock.until(current.hasAll, 100);
  expect(late.filter(({ hasAll }) => hasAll())).toEqual([]);
  for (const { hasAll } of late) await clock.until(hasAll);
});

test('fetches follow a partition to its new leader, although the former one still answers', async () => {
  using process = openProcess(2);
  const { clock, brokers, cluster } = process;
  brokers.refusesAsFollower = false;
  const { seen } = process.startGroup();
  await process.appendSteadily(4);
  brokers.moveLeader(1);
  await clock.sleep(6_000);
  await cluster.recentPartitionCount(MODEL_TOPIC);
  await clock.sleep(8_000);
  const before = brokers.requests.length;
  await process.appendSteadily(4);
  const asked = brokers.requests
    .slice(before)
    .flatMap(({ broker, wanted }) => wanted.map((each) => `${each.partition} at ${broker}`));
  expect(new Set(asked)).toEqual(new Set(['0 at 1', '1 at 2']));
  expect(seen).toEqual(process.all());
});

test('a process whose groups all rest fetches four times a second, and at once when somebody waits', async () => {
  using process = openProcess(4);
  const { clock, brokers, waiters } = process;
  const groups = [process.startGroup({ waiters }), process.startGroup({ waiters })];
  await process.appendSteadily(75);
  const before = brokers.requests.length;
  await process.appendSteadily(104);
  expect(brokers.requests.length - before).toBe(8);
  expect(groups.map(({ hasAll }) => hasAll())).toEqual([false, false]);
  waiters.announce();
  await clock.sleep(10);
  for (const { seen } of groups) expect(seen).toEqual(process.all());
});

test('a group that rests delays no group that does not', async () => {
  using process = openProcess(1);
  const [resting, urgent] = [process.startGroup({ waiters: process.waiters }), process.startGroup()];
  await process.appendSteadily(150);
  expect(urgent.batchesAt).toHaveLength(150);
  expect(resting.batchesAt.length).toBeLessThan(65);
  expect(process.brokers.recordsSent).toBe(150);
});

test('a resting group does not rest while the broker has more than a response holds', async () => {
  using process = openProcess(1);
  const { hasAll } = process.startGroup({ waiters: process.waiters });
  await process.appendSteadily(75);
  process.brokers.append(0, 300);
  await expect(process.clock.until(hasAll, 600)).resolves.toBeUndefined();
});

const PARTITIONS = 3;
type World = ReturnType<typeof openProcess> & { groups: ReturnType<ReturnType<typeof openProcess>['startGroup']>[] };

/** Draws a step from its data. A failure shows the step's name and data. */
function stepOf<Data>(name: string, data: fc.Arbitrary<Data>, play: (world: World, data: Data) => unknown, weight = 1) {
  return { weight, arbitrary: data.map((drawn) => ({ name, drawn, play: (world: World) => play(world, drawn) })) };
}

const partition = fc.nat(PARTITIONS - 1);
const group = fc.record({
  batch: fc.constantFrom(1, 5, 50),
  workMs: fc.constantFrom(0, 3, 100),
  mayRest: fc.boolean(),
});
const nothing = fc.constant(null);
const step = fc.oneof(
  stepOf(
    'append',
    fc.tuple(partition, fc.integer({ min: 1, max: 30 })),
    ({ brokers }, to) => brokers.append(...to),
    12,
  ),
  stepOf('pause', fc.constantFrom(0, 1, 2, 40, 200, 3_000), ({ clock }, ms) => clock.sleep(ms), 12),
  stepOf(
    'start a group',
    group,
    ({ groups, startGroup, clock, waiters }, { batch, workMs, mayRest }) =>
      groups.push(startGroup({ batch, work: () => clock.sleep(workMs), waiters: mayRest ? waiters : undefined })),
    6,
  ),
  stepOf('stop a group', fc.nat(5), ({ groups }, at) => groups.splice(at, 1)[0]?.stop(), 3),
  stepOf('move a leader', partition, ({ brokers }, moved) => brokers.moveLeader(moved), 2),
  stepOf('evict the sessions', nothing, ({ brokers }) => brokers.evictSessions()),
  stepOf('disconnect', nothing, ({ brokers }) => brokers.disconnect()),
  stepOf('grant sessions', fc.boolean(), ({ brokers }, grants) => (brokers.grantsSessions = grants)),
);

test('each group gets every record once and in order, whatever the others, the leaders and the sessions do', async () => {
  const property = fc.asyncProperty(fc.array(step, { minLength: 15, maxLength: 60 }), async (steps) => {
    using process = openProcess(PARTITIONS);
    const { clock, brokers } = process;
    const groups = [process.startGroup()];
    for (const { play } of steps) await play({ ...process, groups });
    for (const { hasAll } of groups) await clock.until(hasAll);
    // Once all is quiet, a new record must come within moments, so no partition was left in a fetch that has ended.
    await clock.sleep(3_000);
    for (const each of brokers.ends.keys()) brokers.append(each, 1);
    await clock.sleep(500);
    for (const { seen } of groups) expect(seen).toEqual(process.all());
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});
