import { expect, test } from '@jest/globals';
import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { memoryParkingLot } from '@tradewind/log/parking/memory/lot.ts';
import { Parking } from '@tradewind/log/parking/parking.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { codeOf } from '../code.ts';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import { billing, takings } from '../conformance/hotel.ts';
import { ViewTestBed } from '../conformance/test-bed.ts';
import { Arrivals } from '../reading/arrivals.ts';
import { Catalogues } from '../rebuild/catalogues.ts';
import { memoryViewStore } from '../store/memory/store.ts';
import type { CommitResult } from '../store/port.ts';
import { LiveConsumer } from './consumer.ts';
import { parkingKey } from './fold-or-park.ts';
import { Staleness } from './staleness.ts';

/** Creates one stream of charge events, and consumers to which the test delivers them in any order. */
async function setUp(charges: number[], streams = ['a']) {
  const clock = new VirtualClock();
  const bed = new ViewTestBed(clock);
  for (const id of streams) for (const cents of charges) await bed.emit(id, billing.Charged, { bookingId: id, cents });
  const records = (await Promise.all([0, 1, 2, 3].map((n) => bed.log.read('tradewind.billing', n, 0, 100)))).flat();
  const [view, store, lot] = [takings(), memoryViewStore(), memoryParkingLot({ clock })];
  const catalogues = new Catalogues(store, view);
  await catalogues.change((is) => ({ ...is, live: 'first' }));
  const calls: string[] = [];
  const watched: typeof store = {
    ...store,
    load: (...all) => (calls.push('load'), store.load(...all)),
    commit: async (...all) => (calls.push(await store.commit(...all)), calls.at(-1) as CommitResult),
  };
  const consumer = () => {
    const runtime = { clock, random: seededRandom(1), logger: pino({ level: 'silent' }), metrics: new Registry() };
    const parking = new Parking({ lot, group: 'group', key: parkingKey, ...runtime });
    const own = { runtime, parking, turns: new KeyedQueue(), onFolded: undefined, onRebuilt: () => undefined };
    const live = new LiveConsumer({
      view,
      service: 'desk',
      code: codeOf({ view, service: 'desk' }),
      store: watched,
      catalogues,
      log: bed.log,
      staleness: new Staleness(clock, () => undefined),
      arrivals: new Arrivals({ service: 'desk', name: view.name }, clock, localWakeup()),
      ...own,
    });
    return (from: number, to: number) => live.handle(records.slice(from, to));
  };
  const total = async () => (await store.read({ view: 'takings', version: 1 }, { key: 'all' }))?.[0]?.row;
  return { consumer, total, lot, calls, records };
}

test('a consumer that was overtaken folds only what is new', async () => {
  const { consumer, total } = await setUp([1, 2, 4, 8]);
  const [slow, fast] = [consumer(), consumer()];
  await slow(0, 1);
  await fast(1, 3);
  await slow(1, 4);
  expect(await total()).toBe('{"cents":15}');
});

test('a consumer that was overtaken does not fold past a record that the other has parked', async () => {
  const { consumer, total, lot } = await setUp([1, 0.5, 4]);
  const [slow, fast] = [consumer(), consumer()];
  await slow(0, 1);
  await fast(1, 2);
  await slow(2, 3);
  expect([await total(), (await lot.standing('group')).records]).toEqual(['{"cents":1}', 2]);
});

test('records that the log skipped are read first', async () => {
  const { consumer, total } = await setUp([1, 2, 4]);
  await consumer()(2, 3);
  expect(await total()).toBe('{"cents":7}');
});

test('the partitions share a commit, and a row that the consumer has written is not loaded', async () => {
  const { consumer, total, calls, records } = await setUp([1, 2], ['a', 'd']);
  expect(new Set(records.map(({ partition }) => partition)).size).toBe(2);
  const deliver = consumer();
  await deliver(0, 1);
  await Promise.all([deliver(1, 2), deliver(2, 4)]);
  expect([await total(), calls]).toEqual(['{"cents":6}', ['committed', 'committed']]);
});

test('a row that another process has changed is loaded after all', async () => {
  const { consumer, total, calls } = await setUp([1, 2], ['a', 'd']);
  const [one, other] = [consumer(), consumer()];
  await one(0, 1);
  await other(2, 4);
  await one(1, 2);
  expect([await total(), calls.slice(-3)]).toEqual(['{"cents":6}', ['conflict', 'load', 'committed']]);
});

test('a bad record of one partition does not keep another from being folded', async () => {
  const { consumer, total, lot } = await setUp([1, 0.5], ['a', 'd']);
  const deliver = consumer();
  await deliver(0, 1);
  await Promise.all([deliver(1, 2), deliver(2, 3)]);
  expect([await total(), (await lot.standing('group')).records]).toEqual(['{"cents":2}', 1]);
});
