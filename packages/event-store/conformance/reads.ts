import { describe, expect, test } from '@jest/globals';
import { newEvent, newEvents, useStore, type OpenStore } from './harness.ts';

export function reads(open: OpenStore): void {
  describe('reading', () => {
    const fixture = useStore(open);
    const state = { total: 3, lines: ['é', null] };

    test('each of the reads that come together gets what it asked for, also beside one that is refused', async () => {
      const { store } = fixture;
      const levels = ['x', 'y'].map((name) => ({ name, expected: 0, data: name }));
      await store.append([{ stream: 'a', expected: 0, events: newEvents(2) }], { levels });
      const versions = async (...streams: string[]) =>
        (await store.load(streams.map((stream) => ({ stream })))).map(({ version }) => version);
      const found = async (...names: string[]) => (await store.findLevels(names)).map(({ data }) => data).sort();
      const together = () => [versions('none', 'a'), versions(), versions('a'), found('x', 'y'), found('y', 'z')];
      const wanted = [[0, 2], [], [2], ['x', 'y'], ['y']];
      expect(await Promise.all(together())).toEqual(wanted);
      const refused = Promise.allSettled([versions('a\0'), found('x\0')]);
      expect(await Promise.all(together())).toEqual(wanted);
      await refused;
    });

    test('the id of an event is found by its stream and version', async () => {
      const { store } = fixture;
      const events = newEvents(2);
      await store.append([{ stream: 'a', expected: 0, events }]);
      const places = [2, 3, 1].map((version) => ({ stream: 'a', version }));
      const ids = await store.findEventIds([...places, { stream: 'none', version: 1 }]);
      expect(ids).toEqual([events[1]?.id, undefined, events[0]?.id, undefined]);
    });

    test('several streams are loaded at once, each from where its reader is', async () => {
      const { store } = fixture;
      await store.append([
        { stream: 'a', expected: 0, events: newEvents(3) },
        { stream: 'b', expected: 0, events: newEvents(2) },
      ]);
      const loaded = await store.load([
        { stream: 'b', after: 2 },
        { stream: 'none' },
        { stream: 'a', after: 1 },
        { stream: 'a' },
      ]);
      expect(
        loaded.map(({ stream, version, events }) => [stream, version, events.map((event) => event.streamversion)]),
      ).toEqual([
        ['b', 2, []],
        ['none', 0, []],
        ['a', 3, [2, 3]],
        ['a', 3, [1, 2, 3]],
      ]);
      expect(await store.load([])).toEqual([]);
    });

    test('a snapshot stands for the events before it', async () => {
      const { store } = fixture;
      await store.append([{ stream: 's', expected: 0, events: newEvents(5) }]);
      await store.saveSnapshot('s', { version: 3, schema: 'v1', state });
      const [loaded] = await store.load([{ stream: 's', snapshotSchema: 'v1' }]);
      expect(loaded).toMatchObject({ version: 5, snapshot: { version: 3, schema: 'v1', state } });
      expect(loaded?.events.map((event) => event.streamversion)).toEqual([4, 5]);
    });

    test('a snapshot of the newest event leaves none to read', async () => {
      const { store } = fixture;
      await store.append([{ stream: 's', expected: 0, events: newEvents(2) }]);
      await store.saveSnapshot('s', { version: 2, schema: 'v1', state });
      expect(await store.load([{ stream: 's', snapshotSchema: 'v1' }])).toEqual([
        { stream: 's', version: 2, snapshot: { version: 2, schema: 'v1', state }, events: [] },
      ]);
    });

    test('a snapshot of another shape is ignored, and so is any where the reader has a state, or asks for none', async () => {
      const { store } = fixture;
      await store.append([{ stream: 's', expected: 0, events: newEvents(3) }]);
      await store.saveSnapshot('s', { version: 2, schema: 'v1', state });
      for (const wanted of [{ snapshotSchema: 'v2' }, {}, { after: 1, snapshotSchema: 'v1' }]) {
        const [loaded] = await store.load([{ stream: 's', ...wanted }]);
        expect(loaded?.snapshot).toBeUndefined();
        expect(loaded?.events).toHaveLength('after' in wanted ? 2 : 3);
      }
    });

    test('an older snapshot does not replace a newer one; one of another shape does', async () => {
      const { store } = fixture;
      await store.append([{ stream: 's', expected: 0, events: newEvents(5) }]);
      const kept = async (schema: string) =>
        (await store.load([{ stream: 's', snapshotSchema: schema }]))[0]?.snapshot?.version;
      await store.saveSnapshot('s', { version: 4, schema: 'v1', state });
      await store.saveSnapshot('s', { version: 2, schema: 'v1', state: null });
      expect(await kept('v1')).toBe(4);
      await store.saveSnapshot('s', { version: 3, schema: 'v2', state: null });
      expect(await kept('v2')).toBe(3);
      expect(await kept('v1')).toBeUndefined();
    });

    test('all events are read in pages that keep the order of each stream', async () => {
      const { store } = fixture;
      for (let n = 0; n < 4; n += 1)
        await store.append([
          { stream: 'b', expected: 'any', events: newEvents(2) },
          { stream: 'a', expected: 'any', events: [newEvent(n)] },
        ]);
      const seen: string[] = [];
      for (let after = 0; ;) {
        const page = await store.readAll(after, 5);
        seen.push(...page.map(({ event }) => `${event.subject}@${event.streamversion}`));
        if (page.length === 0) break;
        after = page.at(-1)!.position;
      }
      expect(seen).toHaveLength(12);
      expect(seen.filter((each) => each.startsWith('a'))).toEqual([1, 2, 3, 4].map((n) => `a@${n}`));
      expect(seen.filter((each) => each.startsWith('b'))).toEqual([1, 2, 3, 4, 5, 6, 7, 8].map((n) => `b@${n}`));
    });

    test('streams are listed by prefix, in pages, by name', async () => {
      const { store } = fixture;
      for (const stream of ['order-b', 'order-a', 'order_', 'orders', 'order-c', 'customer-a', 'order-'])
        await store.append([{ stream, expected: 0, events: newEvents(stream === 'order-b' ? 2 : 1) }]);
      expect(await store.listStreams('order-', '', 2)).toEqual([
        { stream: 'order-', version: 1 },
        { stream: 'order-a', version: 1 },
      ]);
      expect(await store.listStreams('order-', 'order-a', 10)).toEqual([
        { stream: 'order-b', version: 2 },
        { stream: 'order-c', version: 1 },
      ]);
      expect(await store.listStreams('order-', 'order-c', 10)).toEqual([]);
      expect(await store.listStreams('none', '', 10)).toEqual([]);
      expect((await store.listStreams('', '', 3)).map(({ stream }) => stream)).toEqual([
        'customer-a',
        'order-',
        'order-a',
      ]);
      expect(await store.listStreams('', '', 100)).toHaveLength(7);
    });

    test('streams are listed by their first events, the newest first, also behind many events of others', async () => {
      const { store } = fixture;
      for (const stream of ['order-b', 'orders', 'order-c', 'order-a', 'order-b'])
        await store.append([{ stream, expected: 'any', events: newEvents(1) }]);
      const listPages = async () => {
        const first = await store.listNewestStreams('order-', Number.MAX_SAFE_INTEGER, 2);
        const second = await store.listNewestStreams('order-', first.next ?? 0, 2);
        return [first.streams.map(({ stream }) => stream), second.streams.map(({ stream }) => stream), second.next];
      };
      expect(await listPages()).toEqual([['order-a', 'order-c'], ['order-b'], undefined]);
      for (let batch = 0; batch < 21; batch += 1)
        await store.append([{ stream: 'noise', expected: 'any', events: newEvents(1_000) }]);
      expect(await listPages()).toEqual([['order-a', 'order-c'], ['order-b'], undefined]);
    });

    test('a store that answers says so', async () => {
      await expect(fixture.store.ping()).resolves.toBeUndefined();
    });
  });
}
