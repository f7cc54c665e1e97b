import { describe, expect, test } from '@jest/globals';
import type { Removal } from '../port.ts';
import { expectStream, newEvent, newEvents, order, outcome, useStore, waiting, type OpenStore } from './harness.ts';

export function removals(open: OpenStore): void {
  describe('removing streams', () => {
    const it = useStore(open);
    const append = (stream: string, expected: number | 'any', count = 1) =>
      outcome(it.store.append([{ stream, expected, events: newEvents(count) }]));
    const remove = (removal: Removal) => outcome(it.store.remove!(removal));

    test('a stream goes with its snapshot and levels, and its notice waits for the log', async () => {
      await it.store.append([{ stream: 'a', expected: 0, events: newEvents(2) }], {
        levels: [{ name: 'of-a', expected: 0, data: 1 }],
      });
      await it.store.saveSnapshot('a', { version: 2, schema: 's', state: 1 });
      const notice = { stream: 'notice', event: newEvent(1) };
      await remove({ streams: [{ stream: 'a', version: 2 }], leavesTombstones: true, levels: ['of-a'], notice });

      expect(await it.store.load([{ stream: 'a', snapshotSchema: 's' }])).toEqual([
        { stream: 'a', version: 0, events: [], hasExpired: true },
      ]);
      expect(await it.store.findLevels(['of-a'])).toEqual([]);
      expect(await it.store.findTombstones!(['b', 'a'])).toEqual(['a']);
      expect(order(await waiting(it.store, 'log'), 'notice')).toEqual([1]);
    });

    test('a tombstone refuses each append, alone or in a group, and no other', async () => {
      await append('a', 0, 2);
      await remove({ streams: [{ stream: 'a', version: 2 }], leavesTombstones: true });

      for (const expected of [0, 2, 'any'] as const) expect(await append('a', expected)).toBe('stream-conflict');
      expect(await Promise.all([...'bcdae'].map((stream) => append(stream, 0)))).toEqual([
        'ok',
        'ok',
        'ok',
        'stream-conflict',
        'ok',
      ]);
    });

    test("an event's time of storing is by the store's clock, whatever the event says", async () => {
      const before = await it.store.readClock!();
      await it.store.append([
        { stream: 'a', expected: 0, events: [{ ...newEvent(1), time: '1999-01-01T00:00:00.000Z' }] },
      ]);
      const [absent, stored] = await it.store.findStoredTimes!([2, 1].map((version) => ({ stream: 'a', version })));

      expect(absent).toBeUndefined();
      expect(stored).toBeGreaterThanOrEqual(before);
      expect(Math.floor(stored!)).toBeLessThanOrEqual(await it.store.readClock!());
    });

    test('a stream without a tombstone begins again', async () => {
      await append('a', 0, 2);
      await remove({ streams: [{ stream: 'a', version: 2 }] });
      await append('a', 'any');
      await expectStream(it.store, 'a', [1]);
    });

    test('of a removal and an append at the same time, one takes effect', async () => {
      for (let round = 0; round < 20; round += 1) {
        const stream = `race-${round}`;
        await append(stream, 0);
        const both = [
          () => append(stream, 1),
          () => remove({ streams: [{ stream, version: 1 }], leavesTombstones: true }),
        ];
        const outcomes = await Promise.all((round % 2 ? both.toReversed() : both).map((each) => each()));
        expect(outcomes.toSorted()).toEqual(['ok', 'stream-conflict']);
        await expectStream(it.store, stream, outcomes[round % 2] === 'ok' ? [1, 1] : []);
      }
    });
  });
}
