import { describe, expect, test } from '@jest/globals';
import { recoveredResponse } from '../key-digest.ts';
import { storedResponse, newEvent, useStore, expectStream, outcome, task, waiting, type OpenStore } from './harness.ts';

export function appendEffects(open: OpenStore): void {
  describe('what is committed with the events', () => {
    const fixture = useStore(open);
    const inbox = { consumer: 'saga', messageId: 'm-1' };

    test('a message is handled once: the second append changes nothing', async () => {
      const { store } = fixture;
      await store.append([{ stream: 's', expected: 0, events: [newEvent(1)] }], { inbox });
      const again = store.append([{ stream: 's', expected: 1, events: [newEvent(2)] }], { inbox, tasks: [task(1)] });
      expect(await outcome(again)).toBe('already-handled');
      await expectStream(store, 's', [1]);
      expect(await waiting(store, 'tasks')).toEqual([]);
      const ids = [inbox.messageId, 'unknown'];
      const handled = await Promise.all([inbox.consumer, 'other'].map(async (each) => store.findHandled?.(each, ids)));
      expect(handled).toEqual([[inbox.messageId], []]);
      expect(await outcome(store.append([], { inbox: { ...inbox, consumer: 'other' } }))).toBe('ok');
    });

    test('a message that arrives many times at once, at two processes, is handled once', async () => {
      const stores = [fixture.store, await fixture.another()];
      const outcomes = await Promise.all(
        Array.from({ length: 24 }, (_, n) =>
          outcome(stores[n % 2]!.append([{ stream: `s-${n}`, expected: 0, events: [newEvent(n)] }], { inbox })),
        ),
      );
      expect(outcomes.filter((each) => each === 'ok')).toHaveLength(1);
      expect(outcomes.filter((each) => each === 'already-handled')).toHaveLength(23);
      expect(await waiting(fixture.store, 'log')).toHaveLength(1);
    });

    test('an answer is kept once, and read back as it was', async () => {
      const { store } = fixture;
      const first = storedResponse('k', { body: { text: 'é🚢', list: [1, null] } });
      await store.append([{ stream: 's', expected: 0, events: [newEvent(1)] }], { response: first });
      expect(
        await outcome(
          store.append([{ stream: 't', expected: 0, events: [newEvent(1)] }], {
            response: storedResponse('k', { status: 500 }),
          }),
        ),
      ).toBe('key-used');
      expect(await store.findResponse(first.scope, 'k')).toEqual(first);
      expect(await store.findResponse('another scope', 'k')).toBeUndefined();
      await expectStream(store, 't', []);
    });

    test('a response that is recovered from its event takes its key until it is pruned, and no other key', async () => {
      const [store, other] = [fixture.store, await fixture.another()];
      const append = (stream: string, key: string, more = {}) => {
        const writes = [{ stream, expected: 0, events: [newEvent(1), newEvent(2)] }];
        return outcome(other.append(writes, { response: storedResponse(key, more) }));
      };
      const keys = ['k', 'a key with "\\', ...Array.from({ length: 12 }, (_, n) => `order-${n}`)];
      for (const key of keys) await append(`first ${key}`, key);
      const events = (await store.readAll(0, 100)).map(({ event }) => event);
      expect(events.map(({ keydigest }) => keydigest?.length)).toEqual(keys.flatMap(() => [18, undefined]));
      await store.prune({ inbox: 0, answers: Number.MAX_SAFE_INTEGER });
      for (const response of events.flatMap((event) => recoveredResponse(event) ?? []))
        await store.append([], { response });

      expect(await append('alone', 'k')).toBe('key-used');
      const together = [...keys.map((key) => append(`again ${key}`, key)), append('new', 'k', { scope: 'other' })];
      expect(await Promise.all(together)).toEqual([...keys.map(() => 'key-used'), 'ok']);
      expect(await store.findResponse('POST /things', 'k')).toMatchObject({ body: { stream: 'first k', version: 1 } });
      await expectStream(store, 'alone', []);

      await store.prune({ inbox: 0, answers: Date.parse(newEvent().time) + 1 });
      expect(await append('later', 'k')).toBe('ok');
    });

    test('an answer may be empty', async () => {
      await fixture.store.append([], { response: storedResponse('k', { body: null, headers: {} }) });
      expect(await fixture.store.findResponse('POST /things', 'k')).toMatchObject({ body: null, headers: {} });
    });

    test('of many answers to one key at once, at two processes, one is kept with its events', async () => {
      const stores = [fixture.store, await fixture.another()];
      const outcomes = await Promise.all(
        Array.from({ length: 24 }, (_, n) =>
          outcome(
            stores[n % 2]!.append([{ stream: `s-${n}`, expected: 0, events: [newEvent(n)] }], {
              response: storedResponse('k', { body: n }),
            }),
          ),
        ),
      );
      const winner = outcomes.indexOf('ok');
      expect(outcomes.filter((each) => each === 'key-used')).toHaveLength(23);
      expect(await fixture.store.findResponse('POST /things', 'k')).toMatchObject({ body: winner });
      await expectStream(fixture.store, `s-${winner}`, [winner]);
    });

    test('a used key takes precedence over a conflict, and an append that fails leaves none of its rows behind', async () => {
      const { store } = fixture;
      await store.append([{ stream: 's', expected: 0, events: [newEvent(1)] }], {
        inbox,
        response: storedResponse('k'),
      });
      const moved = { stream: 's', expected: 0, events: [newEvent(2)] };
      const fresh = { inbox: { ...inbox, messageId: 'm-2' }, response: storedResponse('k-2') };
      expect(await outcome(store.append([moved], { response: storedResponse('k') }))).toBe('key-used');
      expect(await outcome(store.append([moved], { inbox: fresh.inbox, response: storedResponse('k') }))).toBe(
        'key-used',
      );
      expect(await outcome(store.append([{ ...moved, expected: 1 }], { inbox, response: fresh.response }))).toBe(
        'already-handled',
      );
      expect(await outcome(store.append([moved], fresh))).toBe('stream-conflict');
      expect(await store.findResponse('POST /things', 'k-2')).toBeUndefined();
      expect(await outcome(store.append([], fresh))).toBe('ok');
    });

    test('one that was handled before fails alone among others', async () => {
      const { store } = fixture;
      await store.append([], { inbox, response: storedResponse('k-3') });
      const outcomes = await Promise.all(
        Array.from({ length: 8 }, (_, n) =>
          outcome(
            store.append([{ stream: `s-${n}`, expected: 0, events: [newEvent(n)] }], {
              inbox: { consumer: 'saga', messageId: `m-${n}` },
              response: storedResponse(`k-${n}`),
              tasks: [task(n)],
            }),
          ),
        ),
      );
      expect(outcomes).toEqual(['ok', 'already-handled', 'ok', 'key-used', 'ok', 'ok', 'ok', 'ok']);
      const subjects = (await waiting(store, 'log')).map((row) => row.envelope.subject);
      expect(subjects.sort()).toEqual(['s-0', 's-2', 's-4', 's-5', 's-6', 's-7']);
      expect(await waiting(store, 'tasks')).toHaveLength(6);
      expect(await outcome(store.append([], { inbox: { consumer: 'saga', messageId: 'm-3' } }))).toBe('ok');
      expect(await store.findResponse('POST /things', 'k-1')).toBeUndefined();
    });

    test('pruning forgets what is old enough, and only that', async () => {
      const { store } = fixture;
      await store.append([], { inbox, response: storedResponse('old', { at: 1_000 }) });
      await store.append([], { response: storedResponse('young', { at: 2_000 }) });
      await store.prune({ inbox: 0, answers: 2_000 });
      expect(await store.findResponse('POST /things', 'old')).toBeUndefined();
      expect(await store.findResponse('POST /things', 'young')).toBeDefined();
      expect(await outcome(store.append([], { inbox }))).toBe('already-handled');
      await store.prune({ inbox: Number.MAX_SAFE_INTEGER, answers: 0 });
      expect(await outcome(store.append([], { inbox, response: storedResponse('old') }))).toBe('ok');
    });
  });
}
