import { expect, test } from '@jest/globals';
import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { memoryParkingLot } from '@tradewind/log/parking/memory/lot.ts';
import { Parking } from '@tradewind/log/parking/parking.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { VirtualClock } from '../../../test/virtual-clock.ts';
import { billing, takings } from '../conformance/hotel.ts';
import { ViewTestBed } from '../conformance/test-bed.ts';
import { Catalogues } from '../rebuild/catalogues.ts';
import { memoryViewStore } from '../store/memory/store.ts';
import { LiveConsumer } from './consumer.ts';
import { parkingKey } from './fold-or-park.ts';

/** Creates one stream of charge events, and consumers to which the test delivers them in any order. */
async function setUp(charges: number[]) {
  const clock = new VirtualClock();
  const bed = new ViewTestBed(clock);
  for (const cents of charges) await bed.emit('a', billing.Charged, { bookingId: 'a', cents });
  const records = (await Promise.all([0, 1, 2, 3].map((n) => bed.log.read('tradewind.billing', n, 0, 100)))).flat();
  const [view, store, lot] = [takings(), memoryViewStore(), memoryParkingLot({ clock })];
  const catalogues = new Catalogues(store, view);
  await catalogues.change((is) => ({ ...is, live: 'first' }));
  const consumer = () => {
    const runtime = { clock, random: seededRandom(1), logger: pino({ level: 'silent' }), metrics: new Registry() };
    const parking = new Parking({ lot, group: 'group', key: parkingKey, ...runtime });
    const own = { runtime, parking, turns: new KeyedQueue(), onFolded: undefined };
    const live = new LiveConsumer({ view, service: 'desk', store, catalogues, log: bed.log, ...own });
    return (from: number, to: number) => live.handle(records.slice(from, to));
  };
  const total = async () => (await store.read({ view: 'takings', version: 1 }, { key: 'all' }))?.[0]?.row;
  return { consumer, total, lot };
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
