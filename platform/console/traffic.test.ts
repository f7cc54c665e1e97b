import { expect, test } from '@jest/globals';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { memoryLog } from '@tradewind/log/memory/log.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { TrafficMeter } from './traffic.ts';

const [TOPIC, HELD] = ['tradewind.rooms', 'tradewind.rooms.held'];

async function open() {
  let now = 1_000_000;
  let made = 0;
  const clock: Clock = {
    now: () => now,
    elapsed: () => now,
    sleep: () => Promise.resolve(),
    after: () => () => undefined,
  };
  const log = memoryLog({ clock });
  await log.ensureTopics([{ name: TOPIC, partitions: 4 }]);
  const rooms = { name: 'rooms', topic: TOPIC, events: [{ name: 'Held', type: HELD }] };
  const meter = new TrafficMeter([{ ...rooms, parts: [], commands: [], queues: [], groups: [] }]);
  const envelopeOf = (type: string, id: string): Envelope => ({
    specversion: '1.0',
    id,
    source: '/tradewind/rooms',
    type,
    subject: 'room-1',
    time: new Date(now).toISOString(),
    datacontenttype: 'application/json',
    partitionkey: 'room-1',
    correlationid: id,
    causationid: id,
    data: {},
  });
  return {
    measure: () => meter.measure(log, now),
    pass: (ms: number) => (now += ms),
    /** Publishes this many events, one every `gapMs`. */
    async publish(events: number, gapMs: number, type = `${HELD}.v2`) {
      for (let left = events; left > 0; left -= 1) {
        await log.publish(TOPIC, [{ key: 'room-1', envelope: envelopeOf(type, `e${(made += 1)}`) }]);
        now += gapMs;
      }
    },
  };
}

test('each event counts once however often one looks, and rates fall to nothing while the latest events stay', async () => {
  const { publish, measure, pass } = await open();
  await publish(10, 100);
  await measure();
  await publish(20, 100);
  await publish(5, 100, 'tradewind.engine.saga-ended.v1');
  await measure();
  const busy = await measure();
  expect(busy.rates[HELD]).toBeCloseTo(3);
  expect(busy.services[0]?.perSecond).toBeCloseTo(3.5);
  pass(60_000);
  const { rates, services } = await measure();
  expect([rates, services[0]?.events, services[0]?.latest[0]]).toMatchObject([{}, 35, { name: 'Held', id: 'e30' }]);
  expect(rates[HELD]).toBeUndefined();
});

test('the rate is right where a partition has more new records than are read', async () => {
  const { publish, measure } = await open();
  await measure();
  await publish(1_500, 2);
  const { rates, services } = await measure();
  expect([Math.round(rates[HELD] ?? 0), services[0]?.events]).toEqual([500, 1_500]);
});
