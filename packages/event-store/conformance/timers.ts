import { describe, expect, test } from '@jest/globals';
import type { AppendEffects } from '../port.ts';
import { newEvent, useStore, outcome, type OpenStore } from './harness.ts';

export function timers(open: OpenStore): void {
  describe('timers', () => {
    const fixture = useStore(open);
    const set = (id: string, dueAt: number, data: unknown = null) => ({ id, dueAt, data });
    const due = async (now: number, limit = 100) =>
      (await fixture.store.dueTimers(now, limit)).map((timer) => timer.id);

    test('those due come earliest first, then by id, and stay until they are cleared', async () => {
      await fixture.store.append([], {
        timers: { set: [set('d', 30), set('b', 20), set('a', 20), set('c', 10, { step: 1 })] },
      });
      expect(await due(9)).toEqual([]);
      expect(await due(20)).toEqual(['c', 'a', 'b']);
      expect(await due(100, 2)).toEqual(['c', 'a']);
      expect(await fixture.store.dueTimers(10, 1)).toEqual([set('c', 10, { step: 1 })]);
      expect(await due(100)).toEqual(['c', 'a', 'b', 'd']);
    });

    test('one is replaced by one of the same id, and cleared by an append', async () => {
      const { store } = fixture;
      await store.append([], { timers: { set: [set('a', 10, 1), set('b', 10)] } });
      await store.append([{ stream: 's', expected: 0, events: [newEvent()] }], {
        timers: { set: [set('a', 50, 2)], clear: ['b', 'unknown'] },
      });
      expect(await store.dueTimers(100, 10)).toEqual([set('a', 50, 2)]);
    });

    test('one is set, moved and cleared with the events of a stream, and not by an append that conflicts', async () => {
      const { store } = fixture;
      const append = (expected: number, change: AppendEffects['timers']) =>
        outcome(store.append([{ stream: 's', expected, events: [newEvent()] }], { timers: change }));
      await append(0, { set: [set('a', 10, 1)] });
      await append(1, { set: [set('a', 20, { step: 2 })] });
      await append(1, { set: [set('a', 30)] });
      await append(3, { clear: ['a'] });
      expect(await store.dueTimers(100, 10)).toEqual([set('a', 20, { step: 2 })]);
      await append(2, { clear: ['a'] });
      expect(await due(100)).toEqual([]);
    });

    test('one that is cleared and set in the same append is set', async () => {
      const { store } = fixture;
      await store.append([], { timers: { set: [set('a', 10)] } });
      await store.append([], { timers: { clear: ['a', 'b'], set: [set('a', 20), set('b', 30)] } });
      expect(await store.dueTimers(100, 10)).toEqual([set('a', 20), set('b', 30)]);
    });

    test('those that are due later than any can be are made due sooner, and no other', async () => {
      const { store } = fixture;
      await store.append([], {
        timers: { set: [set('a', 10), set('b', 100), set('c', 101), set('d', 10_000, 'kept')] },
      });
      await store.rescheduleTimersAfter(100, 50);
      expect(await store.dueTimers(100, 10)).toEqual([set('a', 10), set('c', 50), set('d', 50, 'kept'), set('b', 100)]);
    });

    test('all are counted by a text in their data, with the earliest instant', async () => {
      const { store } = fixture;
      const places = { text: ['steps', '0', 'name'], since: ['since'] };
      expect(await store.countTimers(places)).toEqual([]);
      await store.append([], {
        timers: {
          set: [
            set('a', 50, { steps: [{ name: 'pay' }, { name: 'send' }], since: 7 }),
            set('b', 60, { steps: [{ name: 'pay' }], since: 5 }),
            set('c', 1e12, { steps: [{ name: 'Send' }] }),
            set('d', 80, { steps: [] }),
            set('e', 90),
          ],
        },
      });
      expect(await store.countTimers(places)).toEqual([
        { text: 'Send', timers: 1, since: 1e12 },
        { text: 'pay', timers: 2, since: 5 },
      ]);
    });

    test('an append that fails neither sets nor clears', async () => {
      const { store } = fixture;
      await store.append([], { timers: { set: [set('a', 10)] } });
      const failing = [{ stream: 's', expected: 5, events: [newEvent()] }];
      expect(await outcome(store.append(failing, { timers: { clear: ['a'], set: [set('b', 10)] } }))).toBe(
        'stream-conflict',
      );
      expect(await due(100)).toEqual(['a']);
    });

    test('processes that set and clear the same ones at once all get through', async () => {
      const stores = [fixture.store, await fixture.another()];
      const ids = ['a', 'b', 'c', 'd', 'e', 'f'];
      await Promise.all(
        Array.from({ length: 60 }, (_, n) => {
          const mine = n % 2 === 0 ? ids : [...ids].reverse();
          return stores[n % 2]!.append([], {
            timers: { set: mine.slice(0, 3).map((id) => set(id, n)), clear: mine.slice(3) },
          });
        }),
      );
      expect((await due(1_000)).length).toBe(3);
    });
  });
}
