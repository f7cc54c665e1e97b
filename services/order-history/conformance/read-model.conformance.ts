import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { topics } from '@tradewind/contracts/topology.ts';
import type { Log } from '@tradewind/log/port.ts';
import { fold } from '../domain/fold.ts';
import { decodeOrderEvents, listStreamsOf } from '../domain/recorded-event.ts';
import { timeline } from '../domain/timeline.ts';
import { Projector } from '../messaging/projector.ts';
import { readModelErrors } from '../read-model/errors.ts';
import type { OrderCursor, OrderFilter, ReadModel } from '../read-model/port.ts';
import type { Advance } from '../read-model/projection.ts';
import { generationsConformance } from './generations.conformance.ts';
import { foldAll, readEverything } from './fold-all.ts';
import { START_TIME, envelopesOfTopic, toLogRecords, OrderEvents, type PublishedEvent } from './order-events.ts';

export interface ReadModelUnderTest {
  model: ReadModel;
  /** Opens the same data as another process would. */
  other(): Promise<ReadModel>;
  close(): Promise<void>;
}

const emptyLog: Pick<Log, 'read'> = { read: () => Promise.resolve([]) };

/** The conformance suite that every read model must pass. */
export function readModelConformance(adapter: string, open: () => Promise<ReadModelUnderTest>): void {
  describe(`the read model in ${adapter}`, () => {
    let under: ReadModelUnderTest;
    let model: ReadModel;
    beforeEach(async () => {
      under = await open();
      model = under.model;
    });
    afterEach(() => under.close());

    const apply = async (told: PublishedEvent[], advance: Advance): Promise<void> => {
      const events = decodeOrderEvents(told.map(({ envelope }) => envelope));
      await model.apply(fold(events, await model.projectedStreams(listStreamsOf(events))), advance);
    };

    test('shows an order as its events left it', async () => {
      await foldAll(model, new OrderEvents().order('o1', 'c1', 'confirmed').order('o2', 'c1', 'declined').published);
      expect(await model.order('o1')).toEqual({
        orderId: 'o1',
        customerId: 'c1',
        status: 'confirmed',
        saga: 'ended',
        lines: [
          { productId: 'p1', quantity: 2, unitPrice: { amount: 500, currency: 'EUR' } },
          { productId: 'p2', quantity: 1, unitPrice: { amount: 205, currency: 'EUR' } },
        ],
        total: { amount: 1205, currency: 'EUR' },
        placedAt: START_TIME,
        settledAt: START_TIME + 8,
        version: 2,
        updatedAt: START_TIME + 13,
      });
      expect(await model.order('o2')).toMatchObject({
        status: 'cancelled',
        reason: 'payment-declined',
        detail: 'Try another card.',
        saga: 'ended',
        version: 2,
      });
      expect(await model.order('o3')).toBeUndefined();
    });

    test('an order shows once it is placed, though its saga be known before', async () => {
      const [placed, started] = new OrderEvents().order('o1', 'c1', 'placed').published as [
        PublishedEvent,
        PublishedEvent,
      ];
      await apply([started], { topic: topics.orders, partition: 1, from: undefined, next: 1 });
      expect(await model.order('o1')).toBeUndefined();
      expect(await model.list({}, undefined, 10)).toEqual({ orders: [] });
      await apply([placed], { topic: topics.orders, partition: 2, from: undefined, next: 1 });
      expect(await model.order('o1')).toMatchObject({
        status: 'placed',
        saga: 'reserving-credit',
        version: 1,
        updatedAt: START_TIME + 1,
      });
    });

    test('counts orders by status and sagas by state', async () => {
      const story = new OrderEvents()
        .order('o1', 'c1', 'confirmed')
        .order('o2', 'c1', 'declined')
        .order('o3', 'c2', 'placed')
        .order('o4', 'c2', 'parked');
      await foldAll(model, story.published);
      expect(await model.counts()).toEqual({
        orders: { placed: 1, confirmed: 1, cancelled: 2 },
        sagas: {
          'reserving-credit': 1,
          'reserving-stock': 0,
          'taking-payment': 0,
          completing: 0,
          compensating: 0,
          'compensation-failed': 1,
          ended: 2,
        },
      });
    });

    test('keeps every event of an order once, from all of its streams', async () => {
      const { published } = new OrderEvents().order('o1', 'c1', 'confirmed').unrelated();
      await foldAll(model, published);
      const trail = timeline(await model.audit('o1'), { orderId: 'o1', customerId: 'c1' });
      expect(trail.map(({ id }) => id)).toEqual(published.slice(0, -3).map(({ envelope }) => envelope.id));
      expect(await model.audit('o2')).toEqual([]);
    });

    test('an event whose place is held has no effect, in whatever company it comes', async () => {
      const { published } = new OrderEvents().order('o1', 'c1', 'declined').order('o2', 'c1', 'confirmed');
      await foldAll(model, published);
      const before = await readEverything(model);
      for (const topic of Object.values(topics)) {
        const again = published.filter((each) => each.topic === topic);
        const next = await model.position(topic, 0);
        await apply([...again.slice(3), ...again], { topic, partition: 0, from: next, next: (next ?? 0) + 1 });
      }
      expect(await readEverything(model)).toEqual(before);
    });

    test('a consumer that was overtaken changes nothing and does not move the position back', async () => {
      const { published } = new OrderEvents().order('o1', 'c1', 'placed').order('o2', 'c1', 'placed');
      const [first, , second] = published as [PublishedEvent, PublishedEvent, PublishedEvent];
      expect(await model.position(topics.orders, 0)).toBeUndefined();
      await apply([first], { topic: topics.orders, partition: 0, from: undefined, next: 5 });
      for (const from of [undefined, 4, 6]) {
        const late = apply([second], { topic: topics.orders, partition: 0, from, next: 9 });
        await expect(late).rejects.toMatchObject({ code: 'position-moved', canRetry: true });
      }
      expect(await model.position(topics.orders, 0)).toBe(5);
      expect(await model.order('o2')).toBeUndefined();
      expect(await model.audit('o2')).toEqual([]);
      expect((await model.counts()).orders.placed).toBe(1);
    });

    test('of consumers that apply at the same time, one wins, and the others change nothing', async () => {
      const { published } = new OrderEvents()
        .order('o1', 'c1', 'placed')
        .order('o2', 'c1', 'placed')
        .order('o3', 'c1', 'placed');
      const placed = published.filter((_, n) => n % 2 === 0);
      const models = [model, await under.other(), await under.other()];
      const results = await Promise.allSettled(
        models.map((each, n) =>
          each.apply(fold(decodeOrderEvents(placed.slice(n, n + 1).map(({ envelope }) => envelope)), new Map()), {
            topic: topics.orders,
            partition: 0,
            from: undefined,
            next: n + 1,
          }),
        ),
      );
      expect(results.filter(({ status }) => status === 'fulfilled')).toHaveLength(1);
      for (const result of results)
        if (result.status === 'rejected') expect(readModelErrors.is(result.reason, 'position-moved')).toBe(true);
      expect((await model.list({}, undefined, 10)).orders).toHaveLength(1);
      expect(await model.position(topics.orders, 0)).toBe(
        results.findIndex(({ status }) => status === 'fulfilled') + 1,
      );
    });

    test('batches of several partitions that share orders go in side by side', async () => {
      const story = new OrderEvents();
      const ids = Array.from({ length: 40 }, (_, n) => `o${n}`);
      for (const id of ids) story.order(id, 'c1', 'confirmed');
      const parts = ['order-', 'saga-', 'customer-', 'reservation-', 'payment-'].map((prefix) =>
        story.published.filter(({ envelope }) => envelope.subject.startsWith(prefix)),
      );
      await Promise.all(
        parts.map(async (told, partition) => {
          const projector = new Projector(model, emptyLog);
          const all = toLogRecords(
            told[0]?.topic ?? '',
            (partition % 2
              ? told.toReversed().sort((a, b) => (a.envelope.streamversion ?? 0) - (b.envelope.streamversion ?? 0))
              : told
            ).map(({ envelope }) => envelope),
            { partition },
          );
          for (let from = 0; from < all.length; from += 50) await projector.project(all.slice(from, from + 50));
        }),
      );
      const { orders, trails } = await readEverything(model);
      expect(orders.map(({ status, saga, version }) => [status, saga, version])).toEqual(
        ids.map(() => ['confirmed', 'ended', 2]),
      );
      expect(new Set(trails.map(({ length }) => length))).toEqual(new Set([14]));
    });

    test('positions say how far each partition is folded', async () => {
      await apply([], { topic: 'b', partition: 1, from: undefined, next: 7 });
      await apply([], { topic: 'b', partition: 0, from: undefined, next: 3 });
      await apply([], { topic: 'a', partition: 2, from: undefined, next: 1 });
      await apply([], { topic: 'b', partition: 0, from: 3, next: 4 });
      expect(await model.positions()).toEqual([
        { topic: 'a', partition: 2, next: 1 },
        { topic: 'b', partition: 0, next: 4 },
        { topic: 'b', partition: 1, next: 7 },
      ]);
    });

    describe('lists', () => {
      const everything = async (
        filter: OrderFilter,
        limit: number,
        between: () => Promise<void> = () => Promise.resolve(),
      ): Promise<string[]> => {
        const found: string[] = [];
        for (let cursor: OrderCursor | undefined, more = true; more;) {
          const { orders, next } = await model.list(filter, cursor, limit);
          expect(orders.length).toBeLessThanOrEqual(limit);
          found.push(...orders.map(({ orderId }) => orderId));
          [cursor, more] = [next, next !== undefined];
          await between();
        }
        return found;
      };

      test('orders newest first, in pages that neither repeat nor leave out', async () => {
        const story = new OrderEvents();
        for (const n of [1, 2, 3, 4, 5]) story.order(`o${n}`, `c${n % 2}`, n < 4 ? 'confirmed' : 'placed');
        await foldAll(model, story.published);
        for (const limit of [1, 2, 4, 5, 6])
          expect(await everything({}, limit)).toEqual(['o5', 'o4', 'o3', 'o2', 'o1']);
        expect(await everything({ customerId: 'c1' }, 2)).toEqual(['o5', 'o3', 'o1']);
        expect(await everything({ status: 'placed' }, 1)).toEqual(['o5', 'o4']);
        expect(await everything({ customerId: 'c0', status: 'confirmed' }, 1)).toEqual(['o2']);
        expect(await everything({ customerId: 'nobody' }, 1)).toEqual([]);
      });

      test('orders placed after and before an instant, both exclusive', async () => {
        const { published } = new OrderEvents()
          .order('o1', 'c1', 'placed')
          .order('o2', 'c1', 'placed')
          .order('o3', 'c1', 'placed');
        await foldAll(model, published);
        expect(await everything({ placedAfter: START_TIME, placedBefore: START_TIME + 4 }, 10)).toEqual(['o2']);
        expect(await everything({ placedAfter: START_TIME - 1 }, 10)).toEqual(['o3', 'o2', 'o1']);
      });

      test('orders placed in the same millisecond, each once', async () => {
        const { published } = new OrderEvents()
          .order('b', 'c1', 'placed')
          .order('a', 'c1', 'placed')
          .order('d', 'c1', 'placed')
          .order('c', 'c1', 'placed');
        for (const { envelope } of published) envelope.time = new Date(START_TIME).toISOString();
        await foldAll(model, published);
        expect(await everything({}, 1)).toEqual(['d', 'c', 'b', 'a']);
      });

      test('pages that stay as they were while orders come in', async () => {
        const story = new OrderEvents();
        for (let n = 10; n < 20; n += 1) story.order(`o${n}`, 'c1', 'placed');
        await foldAll(model, story.published);
        const old = story.published.length;
        const projector = new Projector(model, emptyLog);
        let placed = 20;
        const found = await everything({}, 3, async () => {
          story.order(`o${placed}`, 'c1', 'placed');
          const next = (await model.position(topics.orders, 0)) ?? 0;
          await projector.project(
            toLogRecords(
              topics.orders,
              envelopesOfTopic(topics.orders, story.published.slice(old + 2 * (placed - 20))),
              { first: next },
            ),
          );
          placed += 1;
        });
        expect(found).toEqual(['o19', 'o18', 'o17', 'o16', 'o15', 'o14', 'o13', 'o12', 'o11', 'o10']);
        expect((await model.list({}, undefined, 1)).orders[0]?.orderId).toBe(`o${placed - 1}`);
      });
    });

    generationsConformance(() => under);

    test('answers a ping', async () => {
      await expect(model.ping()).resolves.toBeUndefined();
    });
  });
}
