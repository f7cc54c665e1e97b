import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { topics } from '@tradewind/contracts/topology.ts';
import { fold } from '../domain/fold.ts';
import { Projector } from '../messaging/projector.ts';
import type { Comparison, RebuildState } from '../read-model/comparison.ts';
import type { Generations, CandidateBuild } from '../read-model/generations.ts';
import type { ReadModel } from '../read-model/port.ts';
import type { Projection } from '../read-model/projection.ts';
import { neverRebuilt, type CandidateSource } from '@tradewind/views/rebuild/state.ts';
import { foldAll, readEverything } from './fold-all.ts';
import { envelopesOfTopic, toLogRecords, OrderEvents, type PublishedEvent } from './order-events.ts';

const emptyLog = { read: () => Promise.resolve([]) };
const nothingToCatchUp = (): Promise<void> => Promise.resolve();
const endsWith =
  (state: RebuildState['state']) =>
  (is: RebuildState, comparison: Comparison): RebuildState => ({ ...is, state, comparison });

/** The conformance suite for the generations of every read model. */
export function generationsConformance(under: () => { model: ReadModel; other(): Promise<ReadModel> }): void {
  describe('a generation beside the live one', () => {
    let model: ReadModel;
    let generations: Generations;
    let open: CandidateBuild[];
    beforeEach(() => {
      ({ model } = under());
      ({ generations } = model);
      open = [];
    });
    afterEach(() => Promise.all(open.map((site) => site.release())));

    const asked = async (from: CandidateSource): Promise<void> => {
      const { revision } = await generations.loadState();
      expect(await generations.saveState({ ...neverRebuilt, state: 'running', from }, revision)).toBe(true);
    };
    const claimed = async (by = generations): Promise<CandidateBuild> => {
      const site = await by.claim();
      if (!site) throw new Error('somebody else builds');
      open.push(site);
      return site;
    };
    const begun = async (from: CandidateSource = 'candidate'): Promise<CandidateBuild> => {
      await asked(from);
      const site = await claimed();
      await site.prepare();
      return site;
    };
    const names = async () => (await generations.list()).map(({ name }) => name);
    /** Corrupts a projection: moves its log positions past the events without folding them. */
    const spoil = async (told: PublishedEvent[], projection: Projection = model): Promise<void> => {
      for (const topic of Object.values(topics))
        await projection.apply(fold([], new Map()), {
          topic,
          partition: 0,
          from: undefined,
          next: envelopesOfTopic(topic, told).length,
        });
    };

    test('shows only once it is switched to, and then wholly; the other one is kept', async () => {
      const { published } = new OrderEvents().order('o1', 'c1', 'confirmed').order('o2', 'c1', 'declined');
      await spoil(published);
      const site = await begun();
      await foldAll(site, published);
      await site.compare();
      expect(await model.order('o1')).toBeUndefined();
      expect(await names()).toEqual(['live', 'candidate']);
      expect(await site.switchOver(nothingToCatchUp, endsWith('done'))).toMatchObject({
        state: 'done',
        comparison: { equal: false, differing: 2, examples: ['o1', 'o2'] },
      });
      expect((await model.list({}, undefined, 10)).orders).toHaveLength(2);
      const other = await under().other();
      expect(await readEverything(other)).toEqual(await readEverything(model));
      expect(await generations.list()).toEqual([
        { name: 'live', orders: 2, records: published.length },
        { name: 'retired', orders: 0, records: published.length },
      ]);
      expect((await other.generations.loadState()).state).toMatchObject({
        state: 'done',
        comparison: { differing: 2 },
      });
      await expect(
        model.apply(fold([], new Map()), { topic: topics.orders, partition: 0, from: undefined, next: 1 }),
      ).rejects.toMatchObject({ code: 'position-moved' });
    });

    test('is gone with the rows and positions of the live one, once the read model is cleared', async () => {
      const { published } = new OrderEvents().order('o1', 'c1', 'confirmed');
      await foldAll(model, published);
      await (await begun()).release();
      await model.generations.clear();
      expect([await names(), await model.positions(), await model.order('o1')]).toEqual([['live'], [], undefined]);
      await foldAll(model, published);
      expect((await model.counts()).orders.confirmed).toBe(1);
    });

    test('is equal whatever batches it was folded in, and is summed up the same', async () => {
      const { published } = new OrderEvents()
        .order('o1', 'c1', 'confirmed')
        .order('o2', 'c1', 'declined')
        .order('ö3', 'c1', 'parked')
        .unrelated();
      await foldAll(model, published);
      const site = await begun();
      const projector = new Projector(site, emptyLog);
      for (const topic of Object.values(topics).reverse())
        for (const record of toLogRecords(topic, envelopesOfTopic(topic, published))) await projector.project([record]);
      await site.compare();
      const ended = await site.switchOver(nothingToCatchUp, endsWith('done'));
      expect(ended?.comparison).toMatchObject({
        equal: true,
        differing: 0,
        examples: [],
        live: { entries: published.length - 3, counts: await model.counts() },
      });
      expect(ended?.comparison?.candidate).toEqual(ended?.comparison?.live);
      expect(ended?.comparison?.live.digest).toMatch(/^[0-9a-f]{16}$/);
    });

    test.each([
      [
        'lacks an order',
        (told: PublishedEvent[]) => told.filter(({ envelope }) => envelope.partitionkey !== 'o2'),
        ['o2'],
      ],
      [
        'has one entry less in a trail',
        (told: PublishedEvent[]) => told.filter(({ envelope }) => envelope.type !== 'tradewind.payment.taken.v1'),
        ['o1'],
      ],
      [
        'says something else',
        (told: PublishedEvent[]) =>
          told.map((each) => ({ ...each, envelope: { ...each.envelope, time: '2026-02-01T00:00:00.000Z' } })),
        ['o1', 'o2'],
      ],
      [
        'has an order more',
        (told: PublishedEvent[]) => [...told, ...new OrderEvents().order('o3', 'c1', 'placed').published],
        ['o3'],
      ],
    ])('that %s is told by its orders, and stays what it is', async (_, spoilt, examples) => {
      const { published } = new OrderEvents().order('o1', 'c1', 'confirmed').order('o2', 'c2', 'cancelled');
      const other = spoilt(published);
      await foldAll(model, published);
      const site = await begun();
      await foldAll(site, other);
      for (const topic of Object.values(topics)) {
        for (const projection of [site, model]) {
          const from = await projection.position(topic, 0);
          if (from !== 50) await projection.apply(fold([], new Map()), { topic, partition: 0, from, next: 50 });
        }
      }
      await site.compare();
      const before = await readEverything(model);
      const ended = await site.switchOver(nothingToCatchUp, endsWith('differs'));
      expect(ended).toMatchObject({
        state: 'differs',
        comparison: { equal: false, differing: examples.length, examples },
      });
      expect(ended?.comparison?.candidate.digest).not.toBe(ended?.comparison?.live.digest);
      expect(await readEverything(model)).toEqual(before);
      expect(await names()).toEqual(['live', 'candidate']);
      await site.release();
      const again = await begun();
      expect((await again.positions()).candidate).toEqual((await again.positions()).live);
      await again.compare();
      expect((await again.switchOver(nothingToCatchUp, endsWith('done')))?.comparison).toEqual(ended?.comparison);
      expect(await readEverything(model)).not.toEqual(before);
    });

    test('is compared as it is at the switch, not as it was before', async () => {
      const story = new OrderEvents().order('o1', 'c1', 'confirmed').order('o2', 'c1', 'placed');
      await foldAll(model, story.published);
      const site = await begun();
      await foldAll(site, story.published);
      await site.compare();
      const next = story.published.length;
      story.order('o3', 'c2', 'declined').order('o4', 'c3', 'placed');
      const more = async (projection: Projection, told: PublishedEvent[]) => {
        for (const topic of Object.values(topics)) {
          const first = (await projection.position(topic, 0)) ?? 0;
          await new Projector(projection, emptyLog).project(
            toLogRecords(topic, envelopesOfTopic(topic, told), { first }),
          );
        }
      };
      await more(model, story.published.slice(next));
      await site.compare();
      const ended = await site.switchOver(async () => more(site, story.published.slice(next)), endsWith('done'));
      expect(ended?.comparison).toMatchObject({ equal: true, differing: 0, live: { entries: story.published.length } });
    });

    test('is not switched to while the live one is further; it is told how far', async () => {
      const { published } = new OrderEvents().order('o1', 'c1', 'confirmed');
      await foldAll(model, published);
      const site = await begun();
      await foldAll(
        site,
        published.filter(({ topic }) => topic !== topics.payments),
      );
      await site.compare();
      expect(await site.switchOver(nothingToCatchUp, endsWith('done'))).toBeUndefined();
      const ended = await site.switchOver(async (live) => {
        expect(live).toEqual(await model.positions());
        const payments = published.filter(({ topic }) => topic === topics.payments);
        if ((await site.position(topics.payments, 0)) === undefined)
          await new Projector(site, emptyLog).project(
            toLogRecords(
              topics.payments,
              payments.map(({ envelope }) => envelope),
            ),
          );
      }, endsWith('done'));
      expect(ended).toMatchObject({ state: 'done', comparison: { equal: true } });
    });

    test('is built by one at a time, and gone on with by the next, where it stands', async () => {
      const { published } = new OrderEvents().order('o1', 'c1', 'confirmed');
      await foldAll(model, published);
      const site = await begun();
      const other = await under().other();
      expect(await other.generations.claim()).toBeUndefined();
      expect(await generations.claim()).toBeUndefined();
      await foldAll(
        site,
        published.filter(({ topic }) => topic === topics.orders),
      );
      await site.release();
      const next = await claimed(other.generations);
      await next.prepare();
      expect((await next.positions()).candidate).toEqual([
        { topic: topics.orders, partition: 0, next: envelopesOfTopic(topics.orders, published).length },
      ]);
      await foldAll(
        next,
        published.filter(({ topic }) => topic !== topics.orders),
      );
      await next.compare();
      expect(await next.switchOver(nothingToCatchUp, endsWith('done'))).toMatchObject({ comparison: { equal: true } });
    });

    test('cannot be changed by a process that has lost its claim', async () => {
      const { published } = new OrderEvents().order('o1', 'c1', 'confirmed');
      const site = await begun();
      await site.release();
      await expect(foldAll(site, published)).rejects.toMatchObject({ code: 'store-unavailable', canRetry: true });
      await expect(site.switchOver(nothingToCatchUp, endsWith('done'))).rejects.toMatchObject({
        code: 'store-unavailable',
      });
      await expect(site.discard((is) => is)).rejects.toMatchObject({ code: 'store-unavailable' });
    });

    test('starts from scratch when that is asked for, once', async () => {
      const site = await begun();
      await foldAll(site, new OrderEvents().order('o1', 'c1', 'confirmed').published);
      await site.release();
      const again = await begun('scratch');
      expect((await again.positions()).candidate).toEqual([]);
      await foldAll(again, new OrderEvents().order('o2', 'c1', 'confirmed').published);
      await again.prepare();
      expect((await again.positions()).candidate).toHaveLength(4);
    });

    test('may be the one that was read before', async () => {
      const { published } = new OrderEvents().order('o1', 'c1', 'confirmed');
      await spoil(published);
      const site = await begun();
      await foldAll(site, published);
      await site.compare();
      await site.switchOver(nothingToCatchUp, endsWith('done'));
      await site.release();
      const back = await begun('retired');
      expect(await names()).toEqual(['live', 'candidate']);
      expect((await generations.loadState()).state).toMatchObject({ state: 'running', from: 'candidate' });
      await back.compare();
      await back.switchOver(nothingToCatchUp, endsWith('done'));
      expect(await model.order('o1')).toBeUndefined();
      expect(await names()).toEqual(['live', 'retired']);
      await back.release();
      await generations.dropRetired();
      await generations.dropRetired();
      expect(await names()).toEqual(['live']);
      await asked('retired');
      const none = await claimed();
      await expect(none.prepare()).rejects.toMatchObject({ code: 'nothing-retired', canRetry: false });
    });

    test('leaves nothing behind when it is discarded', async () => {
      const site = await begun();
      await foldAll(site, new OrderEvents().order('o1', 'c1', 'confirmed').published);
      await site.discard((is) => ({ ...is, state: 'discarded' }));
      expect(await names()).toEqual(['live']);
      expect((await generations.loadState()).state).toMatchObject({ state: 'discarded' });
      await site.prepare();
      expect((await site.positions()).candidate).toEqual([]);
    });

    test('what is kept of its building is changed by one at a time', async () => {
      const { revision } = await generations.loadState();
      const both = await Promise.all(
        [1, 2].map((records) => generations.saveState({ ...neverRebuilt, records }, revision)),
      );
      expect(both.filter(Boolean)).toHaveLength(1);
      expect((await generations.loadState()).state).toMatchObject({ records: both[0] ? 1 : 2 });
    });
  });
}
