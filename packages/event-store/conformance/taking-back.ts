import { describe, expect, test } from '@jest/globals';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import {
  newEvent,
  newEvents,
  order,
  outcome,
  storedResponse,
  task,
  useStore,
  waiting,
  type OpenStore,
} from './harness.ts';

const logged = (subject: string, streamversion: number): Envelope => ({
  ...newEvent(streamversion, { time: '2020-02-02T02:02:02.002Z', data: { z: 'ü', a: { $sealed: 'AAEC' } } }),
  subject,
  streamversion,
});
const level = { name: 'stock', revision: 7, free: 1, held: 2, spent: 3_000_000_000, data: { price: 5 } };

export function takingBack(open: OpenStore): void {
  describe('taking events back from the log', () => {
    const it = useStore(open);

    test.each([
      ['before any relay has led', false],
      ['while a relay leads', true],
    ])('events come back as they were, and only the others wait for the log, %s', async (_, leads) => {
      if (leads) await it.store.acquireLease('log', 'relay', 60_000);
      await it.store.append([{ stream: 'a', expected: 0, events: newEvents(1) }]);
      const events = [logged('b', 1), logged('a', 2), logged('b', 2)];
      await it.store.takeBack({ events });
      await it.store.append([{ stream: 'a', expected: 2, events: newEvents(1) }]);
      await it.store.acquireLease('log', 'relay', 60_000);

      expect((await it.store.readAll(0, 10)).slice(1, 4).map(({ event }) => event)).toEqual(events);
      const rows = await waiting(it.store, 'log');
      expect([order(rows, 'a'), order(rows, 'b')]).toEqual([[1, 3], []]);
    });

    test('levels, inbox rows, responses, timers and tasks commit with them, and rows that exist stay', async () => {
      const [old, inbox] = ['old', 'new'].map((messageId) => ({ consumer: 'queue', messageId }));
      const timer = (id: string, dueAt: number) => ({ id, dueAt, data: { dueAt } });
      const timers = { set: [timer('b', 1), timer('c', 1)] };
      await it.store.append([], { inbox: old, response: storedResponse('old'), tasks: [task(1), task(2)], timers });
      const [sent] = await waiting(it.store, 'tasks');

      await it.store.takeBack({
        levels: [{ ...level, expected: 0 }],
        inbox: [old, inbox, inbox].flatMap((each) => each ?? []),
        responses: [storedResponse('old', { status: 409 }), storedResponse('new')],
        timers: [timer('b', 2), timer('a', 2)],
        tasks: [task(3)],
        sentTasks: [sent?.id ?? 0],
      });

      expect(await it.store.findLevels(['stock'])).toEqual([level]);
      expect(await outcome(it.store.append([], { inbox }))).toBe('already-handled');
      for (const key of ['old', 'new'])
        expect(await it.store.findResponse('POST /things', key)).toEqual(storedResponse(key));
      expect(await it.store.listTimers('', 2)).toEqual([timer('a', 2), timer('b', 2)]);
      expect(await it.store.listTimers('b', 2)).toEqual([timer('c', 1)]);
      expect((await waiting(it.store, 'tasks')).map(({ envelope }) => envelope.data)).toEqual([{ n: 2 }, { n: 3 }]);
    });

    test('a batch that would overwrite an event, leave a gap, or miss a change of a level writes nothing', async () => {
      await it.store.takeBack({ events: [logged('a', 1)], levels: [{ ...level, expected: 0 }] });
      for (const wrong of [
        { events: [logged('b', 1), logged('a', 1)] },
        { events: [logged('b', 1), logged('a', 3)] },
        { events: [logged('b', 2), logged('b', 1)] },
        { events: [logged('b', 1)], levels: [{ ...level, expected: 6, free: 9 }] },
      ])
        expect(await outcome(it.store.takeBack({ ...wrong, tasks: [task(1)] }))).toBe('stream-conflict');

      expect(await it.store.readAll(0, 10)).toHaveLength(1);
      expect(await it.store.findLevels(['stock'])).toEqual([level]);
      expect(await waiting(it.store, 'tasks')).toEqual([]);
    });
  });
}
