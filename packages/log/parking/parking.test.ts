import { expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { errorCatalogue, messageErrors } from '@tradewind/messages/errors.ts';
import * as fc from 'fast-check';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { message, messageNumber } from '../conformance/harness.ts';
import type { LogRecord } from '../port.ts';
import { unreadableRecord } from '../unreadable.ts';
import { recordAt } from './conformance/lot.conformance.ts';
import { DurableParkingLot, memoryParkingLot } from './memory/lot.ts';
import { Parking } from './parking.ts';
import { WAITS_BEHIND, type ParkingLot } from './port.ts';
import { startRedriver } from './redriver.ts';

const errors = errorCatalogue('test', { down: { title: 'Down', canRetry: true } });
const GROUP = 'g';
const logger = pino({ level: 'silent' });

type Outcome = 'ok' | 'bug' | 'poison' | 'outage';

/**
 * A test consumer with an inbox. Its handler follows a script with one outcome for each attempt at a record, and then
 * succeeds.
 */
class Consumer {
  readonly clock = new VirtualClock();
  readonly durable = new DurableParkingLot();
  readonly lot: ParkingLot = memoryParkingLot({ clock: this.clock, durable: this.durable });
  readonly metrics = new Registry();
  readonly effects: LogRecord[] = [];
  readonly script: Map<number, Outcome[]>;
  parking = this.member();
  tries = 0;

  constructor(script: [number, Outcome[]][] = []) {
    this.script = new Map(script);
  }

  /** Creates a fresh `Parking`, as another process that takes over would have. */
  member(): Parking {
    return new Parking({ lot: this.lot, group: GROUP, clock: this.clock, logger, metrics: this.metrics });
  }

  readonly handle = async (record: LogRecord): Promise<void> => {
    this.tries += 1;
    await this.clock.sleep(record.offset % 3);
    const outcome = this.script.get(messageNumber(record))?.shift() ?? 'ok';
    if (outcome === 'bug') throw new TypeError(`cannot ${messageNumber(record)}`);
    if (outcome === 'poison') throw messageErrors.error('message-from-the-future');
    if (outcome === 'outage') throw errors.error('down');
    if (!this.effects.some((each) => messageNumber(each) === messageNumber(record))) this.effects.push(record);
  };

  /** Delivers a batch as a log does, again and again until it is accepted. */
  async deliver(batch: LogRecord[], parking = this.parking): Promise<void> {
    for (;;)
      try {
        return await parking.handleBatch(batch, { width: 3 }, this.handle);
      } catch {
        await this.clock.sleep(50);
      }
  }

  async redriven(work: () => Promise<void>): Promise<void> {
    const redriving = startRedriver({
      parking: this.parking,
      clock: this.clock,
      random: seededRandom('r'),
      logger,
      everyMs: 20,
      handle: this.handle,
    });
    await work();
    await redriving.stop();
  }

  async parked(): Promise<number[]> {
    return (await this.lot.list(GROUP, { limit: 1_000 })).map(({ offset }) => offset);
  }
}

const effectsOf = ({ effects }: Consumer, key: string) =>
  effects.filter((each) => each.key === key).map(({ offset }) => offset);

test('a record from the future is parked at once, with what comes of its key; other keys go on', async () => {
  const consumer = new Consumer([[0, ['poison', 'poison']]]);
  await consumer.deliver([recordAt('a', 0), recordAt('b', 1), recordAt('a', 2)]);
  await consumer.deliver([recordAt('a', 3), recordAt('b', 4)]);
  expect(consumer.effects.map(messageNumber)).toEqual([1, 4]);
  expect(
    (await consumer.lot.list(GROUP, { limit: 9 })).map(({ offset, code, attempts }) => [offset, code, attempts]),
  ).toEqual([
    [0, 'message-from-the-future', 1],
    [2, WAITS_BEHIND, 0],
    [3, WAITS_BEHIND, 0],
  ]);
  expect(await consumer.metrics.metrics()).toMatch(
    /^parked_total\{group="g",code="message-from-the-future"\} 1\n[^]*parked_total\{group="g",code="waits-behind"\} 2$/m,
  );
  expect(await consumer.metrics.getSingleMetric('parked_records')?.get()).toMatchObject({
    values: [{ value: 0, labels: { group: 'g' } }],
  });
});

test('a record is parked only once the records before it are finished, so that its redrive cannot overtake them', async () => {
  const consumer = new Consumer([[1, ['poison']]]);
  const parkedAtFinish: number[][] = [];
  const finish = async () => void parkedAtFinish.push(await consumer.parked());
  const batch = [recordAt('a', 0), recordAt('a', 1), recordAt('a', 2), recordAt('b', 3)];
  await consumer.parking.handleBatch(batch, { width: 3, finish }, consumer.handle);
  expect(parkedAtFinish).toEqual([[], [1, 2]]);
  expect(consumer.effects.map(messageNumber)).toEqual([0, 3]);
});

test('a record that cannot be read is parked unseen by its handler, also one that asks for a type; the rest goes on', async () => {
  const consumer = new Consumer();
  const odd = unreadableRecord({
    topic: 't',
    partition: 0,
    offset: 0,
    at: 1,
    key: 'a',
    reason: 'no JSON',
    value: null,
  });
  const cares = ({ envelope }: LogRecord) => envelope.type === message('a', 1).envelope.type;
  await consumer.parking.handleBatch([odd, recordAt('b', 1), recordAt('a', 2)], { width: 3, cares }, consumer.handle);
  expect(consumer.effects.map(messageNumber)).toEqual([1]);
  const parked = await consumer.lot.list(GROUP, { limit: 9 });
  expect(parked.map(({ offset, code }) => [offset, code])).toEqual([
    [0, 'record-unreadable'],
    [2, WAITS_BEHIND],
  ]);
  expect(consumer.member().canHandleAll([odd])).toBe(false);
  expect(await consumer.member().skipOrPark(odd)).toBe(true);
});

test('a record that fails for no known reason is tried five times within a second, and its key parked', async () => {
  const consumer = new Consumer([
    [0, Array<Outcome>(5).fill('bug')],
    [1, ['bug', 'bug']],
  ]);
  const began = consumer.clock.now();
  await consumer.deliver([recordAt('a', 0), recordAt('b', 1), recordAt('c', 2), recordAt('c', 3)]);
  expect(consumer.clock.now() - began).toBeLessThan(1_000);
  expect(consumer.effects.map(messageNumber).sort()).toEqual([1, 2, 3]);
  expect(await consumer.lot.list(GROUP, { limit: 9 })).toEqual([
    expect.objectContaining({ offset: 0, attempts: 5, code: 'handler-failed', firstAt: began }),
  ]);
});

test('tries are counted over outages in between', async () => {
  const consumer = new Consumer([[0, ['bug', 'bug', 'outage', 'bug', 'outage', 'bug', 'bug']]]);
  await consumer.deliver([recordAt('a', 0)]);
  expect(await consumer.lot.list(GROUP, { limit: 9 })).toEqual([expect.objectContaining({ offset: 0, attempts: 5 })]);
});

test('an outage parks nothing, and rejects the batch', async () => {
  const consumer = new Consumer([[0, Array<Outcome>(30).fill('outage')]]);
  await expect(consumer.parking.handleBatch([recordAt('a', 0)], { width: 1 }, consumer.handle)).rejects.toMatchObject({
    code: 'down',
  });
  await consumer.deliver([recordAt('a', 0)]);
  expect([consumer.effects.map(messageNumber), await consumer.parked()]).toEqual([[0], []]);
});

test('what was parked by a former holder holds back what comes to the next one', async () => {
  const consumer = new Consumer([[0, ['poison']]]);
  await consumer.deliver([recordAt('a', 0)]);
  await consumer.deliver([recordAt('a', 1), recordAt('b', 2)], consumer.member());
  expect([consumer.effects.map(messageNumber), await consumer.parked()]).toEqual([[2], [0, 1]]);
});

test('a record is redriven before what came behind it; one that fails again keeps its key parked', async () => {
  const consumer = new Consumer([[0, ['poison', 'poison']]]);
  await consumer.deliver([recordAt('a', 0), recordAt('a', 1)]);
  await consumer.redriven(async () => {
    await consumer.lot.redrive(GROUP);
    await consumer.clock.until(async () => (await consumer.lot.list(GROUP, { limit: 1 }))[0]?.attempts === 2);
    expect(consumer.effects).toEqual([]);
    expect((await consumer.lot.standing(GROUP)).wanted).toBe(false);
    await consumer.lot.redrive(GROUP, 'a');
    await consumer.clock.until(async () => (await consumer.parked()).length === 0);
  });
  await consumer.deliver([recordAt('a', 2)]);
  expect(consumer.effects.map(messageNumber)).toEqual([0, 1, 2]);
});

test('a dropped record is not handled, also when the log delivers it again', async () => {
  const consumer = new Consumer([[0, ['poison']]]);
  await consumer.deliver([recordAt('a', 0)]);
  const [parked] = await consumer.lot.list(GROUP, { limit: 1 });
  await consumer.lot.drop(GROUP, parked!.id, { by: 'ada', reason: 'a test', at: 1 });
  await consumer.deliver([recordAt('a', 0), recordAt('a', 1)]);
  await consumer.deliver([recordAt('a', 0)], consumer.member());
  expect(consumer.effects.map(messageNumber)).toEqual([1]);
});

test('where everything fails, batches come again rather than fill the lot', async () => {
  const consumer = new Consumer(Array.from({ length: 9 }, (_, n): [number, Outcome[]] => [n, ['poison']]));
  const parking = new Parking({
    lot: consumer.lot,
    group: GROUP,
    clock: consumer.clock,
    logger,
    metrics: consumer.metrics,
    maxKeys: 2,
  });
  const batch = ['a', 'b', 'c'].map((key, n) => recordAt(key, n));
  await expect(parking.handleBatch(batch, { width: 1 }, consumer.handle)).rejects.toMatchObject({
    code: 'parking-full',
    canRetry: true,
  });
  expect(await consumer.parked()).toEqual([0, 1]);
});

const outcome = fc.constantFrom<Outcome>('ok', 'bug', 'bug', 'bug', 'poison', 'outage');
const run = fc.record({
  keys: fc.array(fc.constantFrom('a', 'b', 'c'), { minLength: 1, maxLength: 24 }),
  scripts: fc.array(fc.array(outcome, { maxLength: 12 }), { minLength: 24, maxLength: 24 }),
  batch: fc.integer({ min: 1, max: 6 }),
  /** These batches are redelivered to another process, as if their position had not been committed. */
  crashes: fc.uniqueArray(fc.nat(12)),
  live: fc.array(fc.constantFrom('a', 'b', 'c'), { maxLength: 12 }),
});

test('whatever fails and crashes, effects of a key are in log order; what has none is parked, and in the end, redriven amid live traffic, all has', async () => {
  await fc.assert(
    fc.property(run, async ({ keys, scripts, batch, crashes, live }) => {
      const consumer = new Consumer(scripts.map((script, n): [number, Outcome[]] => [n, [...script]]));
      const records = keys.map((key, n) => recordAt(key, n));
      for (let from = 0, n = 0; from < records.length; from += batch, n += 1) {
        await consumer.deliver(records.slice(from, from + batch));
        if (!crashes.includes(n)) continue;
        consumer.parking = consumer.member();
        await consumer.deliver(records.slice(Math.max(0, from - batch), from + batch));
      }
      const parked = await consumer.parked();
      for (const key of ['a', 'b', 'c']) {
        const all = records.filter((each) => each.key === key).map(({ offset }) => offset);
        const [had, waits] = [effectsOf(consumer, key), all.filter((offset) => parked.includes(offset))];
        expect([...had, ...waits.filter((offset) => !had.includes(offset))]).toEqual(all);
      }
      const more = live.map((key, n) => recordAt(key, records.length + n));
      await consumer.redriven(async () => {
        await consumer.lot.redrive(GROUP);
        for (let from = 0; from < more.length; from += batch) await consumer.deliver(more.slice(from, from + batch));
        await consumer.clock.until(async () => {
          await consumer.lot.redrive(GROUP);
          return (await consumer.parked()).length === 0;
        });
      });
      for (const key of ['a', 'b', 'c'])
        expect(effectsOf(consumer, key)).toEqual(
          [...records, ...more].filter((each) => each.key === key).map(({ offset }) => offset),
        );
    }),
    { numRuns: 60 },
  );
});
