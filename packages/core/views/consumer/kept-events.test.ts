import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import * as fc from 'fast-check';
import { aggregate, contract, get, id, personal, post, service, view, z } from 'tradewind';
import { testDatabase } from '../../../../test/harness/database.ts';
import { expectLedgerToHold } from '../../../../test/harness/endings.ts';
import { SystemTestBed } from '../../../../test/harness/system-test-bed.ts';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import { KEPT_MS } from '../../parts/event-times.ts';
import { ViewTestBed } from '../conformance/test-bed.ts';
import { Catalogues } from '../rebuild/catalogues.ts';
import { viewStore } from '../store/declared-port.ts';
import { memoryViewStore, type DurableViews } from '../store/memory/store.ts';
import type { ViewStore } from '../store/port.ts';
import { openPostgresViewStore } from '../store/postgres/store.ts';
import { GenerationWriter } from './writer.ts';

const entry = z.object({ orderId: id, mark: z.int() });
const orders = contract('orders', { events: { Opened: entry, Noted: entry, Closed: entry } });
const LANES = ['a', 'b', 'c'];
const add = (row: { marks: number[] } | undefined, { mark }: { mark: number }) => ({
  marks: [...(row?.marks ?? []), mark],
});
const marks = view('marks', {
  from: [orders],
  row: z.object({ marks: z.array(z.int()) }),
  key: 'orderId',
  on: { Opened: add, Noted: (row, data) => row && add(row, data), Closed: () => undefined },
});

interface Happening {
  lane: number;
  type: 'Opened' | 'Noted' | 'Closed';
  orderId: string;
}

/** Returns the records of events that happen one after another. Each lane has its own partition, and each event its place as its mark. */
function recordsOf(events: Happening[], tenant?: string, apartMs = 10_000): LogRecord[] {
  const bed = new ViewTestBed(new VirtualClock());
  const offsets = LANES.map(() => 0);
  return events.map(({ lane, type, orderId }, mark) => {
    const at = apartMs * (mark + 1);
    const more = { time: new Date(at).toISOString(), ...(tenant && { tenant }) };
    const { topic, envelope } = bed.write(LANES[lane]!, orders[type], { orderId, mark }, more);
    return { topic, envelope, key: envelope.partitionkey, at, partition: lane, offset: offsets[lane]!++ };
  });
}

describe.each(['memory', 'PostgreSQL'])('on %s', (adapter) => {
  let store: ViewStore = memoryViewStore();
  let database: Awaited<ReturnType<typeof testDatabase>> | undefined;
  beforeAll(async () => {
    if (adapter === 'memory') return;
    database = await testDatabase();
    store = await openPostgresViewStore(database);
  });
  afterAll(() => store.close().then(database?.drop));

  let generations = 0;
  /** Opens a new generation, with one writer for each lane, as if each ran in its own process. */
  async function open() {
    const generation = `generation-${(generations += 1)}`;
    await new Catalogues(store, marks).change((is) => ({ ...is, live: generation }));
    const partsOf = () => ({ view: marks, store, turns: new KeyedQueue(), onFolded: undefined });
    const writers = await Promise.all(LANES.map(() => GenerationWriter.open(partsOf(), { generation, isLive: true })));
    return {
      generation,
      write: (records: LogRecord[]) => writers[records[0]?.partition ?? 0]!.writeAll(records),
      async marksOf(key: string): Promise<number[] | undefined> {
        const row = (await store.load(generation, { keys: [key], streams: [] })).rows.get(key);
        return row && JSON.parse(row).marks;
      },
    };
  }

  async function fold(events: [lane: number, type: Happening['type']][], order: number[]) {
    const records = recordsOf(events.map(([lane, type]) => ({ lane, type, orderId: 'o' })));
    const { write, marksOf, generation } = await open();
    for (const at of order) await write([records[at]!]);
    return { marks: await marksOf('o'), keeps: await store.hasKept(generation, Number.MAX_SAFE_INTEGER) };
  }

  // prettier-ignore
  test.each<[string, [number, Happening['type']][], number[], number[] | undefined, boolean]>([
    ['counts once its row is made', [[0, 'Opened'], [1, 'Noted']], [1, 0], [0, 1], false],
    ['stays out of a row that is made later', [[1, 'Noted'], [0, 'Opened']], [0, 1], [1], true],
    ['keeps its place before a later one of its lane', [[0, 'Opened'], [1, 'Noted'], [1, 'Opened']], [1, 2, 0], [0, 1, 2], false],
    ['deletes its row', [[0, 'Opened'], [1, 'Closed']], [1, 0], undefined, false],
    ['is forgotten when a row is deleted', [[1, 'Noted'], [0, 'Opened'], [0, 'Closed']], [0, 1, 2], undefined, false],
  ])('an event that has found no row %s', async (...[, events, order, expected, keeps]) => {
    expect(await fold(events, order)).toEqual({ marks: expected, keeps });
  });

  test('a deletion that has found no row spares one that is made right after it', async () => {
    const events = (['Closed', 'Opened'] as const).map((type, lane) => ({ lane, type, orderId: 'o' }));
    const { write, marksOf } = await open();
    for (const record of recordsOf(events, undefined, 10)) await write([record]);
    expect(await marksOf('o')).toEqual([1]);
  });

  test.each([
    ['20 s later', 20_000, [1, 0]],
    ['two minutes later', 120_000, [1]],
  ])(
    'after a long outage of the log, a kept event counts unless its row was surely made after it: %s',
    async (_, apartMs, marks) => {
      const events = (['Noted', 'Opened'] as const).map((type, lane) => ({ lane, type, orderId: 'o' }));
      const { write, marksOf } = await open();
      for (const record of recordsOf(events, undefined, apartMs)) await write([{ ...record, at: 3 * 3_600_000 }]);
      expect(await marksOf('o')).toEqual(marks);
    },
  );

  test('of two streams that each make the row after an event that needs it, the older one makes it', async () => {
    const types = ['Noted', 'Opened', 'Noted', 'Opened'] as const;
    const events = types.map((type, at) => ({ lane: Math.floor(at / 2), type, orderId: 'o' }));
    for (const order of [
      [0, 1, 2, 3],
      [2, 3, 0, 1],
    ]) {
      const [records, { write, marksOf }] = [recordsOf(events, undefined, 10), await open()];
      for (const at of order) await write([records[at]!]);
      expect(await marksOf('o')).toEqual([1, 2, 3]);
    }
  });

  test('no event is lost or out of its order, however the processes race', async () => {
    const happening = fc.record({
      lane: fc.nat(LANES.length - 1),
      type: fc.constantFrom('Noted', 'Noted', 'Opened'),
      orderId: fc.constantFrom('x', 'y', 'z'),
    });
    const round = fc.array(fc.nat(3), { minLength: LANES.length, maxLength: LANES.length });
    const property = fc.property(fc.array(happening, { maxLength: 16 }), fc.array(round), async (drawn, rounds) => {
      // The first event of each order makes its row.
      const isFirst = (orderId: string, at: number) => drawn.findIndex((each) => each.orderId === orderId) === at;
      const events = drawn.map((each, at): Happening =>
        isFirst(each.orderId, at) ? { ...each, type: 'Opened' } : each,
      );
      const lanes = LANES.map((_, lane) => recordsOf(events, 'north').filter(({ partition }) => partition === lane));
      const { write, marksOf } = await open();
      for (const sizes of [...rounds, LANES.map(() => Infinity)])
        await Promise.all(lanes.map((lane, at) => write(lane.splice(0, sizes[at]))));
      const byLane = (some: number[]) => some.toSorted((a, b) => events[a]!.lane - events[b]!.lane);
      for (const orderId of ['x', 'y', 'z']) {
        const own = events.flatMap((each, mark) => (each.orderId === orderId ? mark : []));
        expect(byLane((await marksOf(`\0north\0${orderId}`)) ?? [])).toEqual(byLane(own));
      }
    });
    await fc.assert(property, { seed: 1, numRuns: adapter === 'memory' ? 300 : 40 });
  });

  test('kept events go by their age, and with their generation', async () => {
    const { write, generation } = await open();
    await write(recordsOf(['x', 'y'].map((orderId) => ({ lane: 0, type: 'Noted', orderId }))));
    const keptKeys = async () => [...(await store.load(generation, { keys: ['x', 'y'], streams: [] })).kept!.keys()];
    expect(await store.hasKept(generation, 10_000)).toBe(false);
    await store.dropKept(generation, 15_000);
    expect(await keptKeys()).toEqual(['y']);
    for (let more = true; more;) more = await store.purge(generation);
    expect(await keptKeys()).toEqual([]);
  });
});

describe('a running view', () => {
  const order = z.object({ orderId: id });
  const payment = order.extend({ paymentId: id, payer: personal(z.string(), { subject: 'orderId' }) });
  const shop = contract('shop', { commands: { Place: order, Pay: payment }, events: { Placed: order, Paid: payment } });
  const stateless = { initial: {}, evolve: {} };
  const parts = [
    aggregate(shop, 'cart', { ...stateless, id: 'orderId', decide: { Place: shop.Placed } }),
    aggregate(shop, 'payment', { ...stateless, id: 'paymentId', decide: { Pay: shop.Paid } }),
    post('/orders', shop.Place),
    post('/payments', shop.Pay),
  ];
  const named = view('status', {
    from: [shop],
    row: order.extend({ payer: personal(z.string(), { subject: 'orderId' }).optional() }),
    key: 'orderId',
    on: { Placed: (_, data) => data, Paid: (row, { payer }) => row && { ...row, payer } },
  });
  const anonymous = view('status', {
    from: [shop],
    row: order.extend({ isPaid: z.boolean() }),
    key: 'orderId',
    on: { Placed: (_, data) => ({ ...data, isPaid: false }), Paid: (row) => row && { ...row, isPaid: true } },
  });

  let bed: SystemTestBed;
  afterEach(() => bed.stop());

  async function payFirst(status: typeof named | typeof anonymous) {
    bed = new SystemTestBed();
    const declared = service(shop, [...parts, get('/orders/{id}', status as typeof named)]);
    const replica = await bed.start(declared);
    await bed.request(replica, 'POST /payments', { body: { orderId: 'o1', paymentId: 'p1', payer: 'Ada Lovelace' } });
    await bed.clock.sleep(500);
    const durable = bed.memory.of('shop').ports.get(viewStore) as DurableViews;
    const kept = () => [...durable.generations.values()].flatMap((each) => [...each.kept.entries.values()].flat());
    return { declared, replica, kept };
  }

  test.each([
    ['with', named, { payer: 'Ada Lovelace' }],
    ['without', anonymous, { isPaid: true }],
  ] as const)('%s personal fields keeps no personal value in clear', async (_, status, row) => {
    const { declared, replica, kept } = await payFirst(status);
    expect(kept()).toHaveLength(1);
    expect(JSON.stringify(kept())).not.toContain('Lovelace');
    // Clocks may differ by a second, so the payment counts as later than this order.
    await bed.request(replica, 'POST /orders', { body: { orderId: 'o1' } });
    await expectLedgerToHold(bed, declared);
    expect((await bed.request(replica, 'GET /orders/o1')).body).toMatchObject(row);
    expect(kept()).toEqual([]);
  });

  test('deletes after a week an event that has found no row', async () => {
    const { declared, replica, kept } = await payFirst(anonymous);
    await replica.stop();
    for (const [ms, count] of [
      [KEPT_MS - 60_000, 1],
      [120_000, 0],
    ] as const) {
      await bed.clock.sleep(ms);
      const next = await bed.start(declared);
      await expectLedgerToHold(bed, declared);
      expect(kept()).toHaveLength(count);
      await next.stop();
    }
  });
});
