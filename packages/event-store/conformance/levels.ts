import { describe, expect, test } from '@jest/globals';
import type { LevelChange } from '../port.ts';
import { expectStream, newEvent, outcome, storedResponse, useStore, waiting, type OpenStore } from './harness.ts';

const make = (name: string, free: number, data: unknown = {}): LevelChange => ({ name, expected: 0, free, data });
const take = (name: string, amount: number): LevelChange => ({ name, expected: 'any', free: -amount, held: amount });

export function levels(open: OpenStore): void {
  describe('levels', () => {
    const fixture = useStore(open);
    const write = (n: number, changes: LevelChange[], at: 0 | 1 = 0) =>
      writers[at]!.append([{ stream: `s-${n}`, expected: 0, events: [newEvent(n)] }], { levels: changes });
    let writers: (typeof fixture.store)[];
    const start = async () => {
      writers = [fixture.store, await fixture.another()];
      await fixture.store.append([], { levels: [make('tea', 10, { name: 'Tea' }), make('rum', 3)] });
    };
    const amounts = async (name: string) => (await fixture.store.findLevels([name]))[0];

    test.each([
      [2_000_000_000, 1],
      [2 ** 31 - 1, 147_483_648],
    ])('the revision %i is followed by %i', async (revision, next) => {
      await start();
      const worn = { expected: 1, revision, free: 9, held: 0, spent: 0, data: {} };
      await fixture.store.takeBack({ levels: ['tea', 'rum'].map((name) => ({ ...worn, name })) });
      await write(1, [take('tea', 1)]);
      await write(2, [{ name: 'rum', expected: revision, data: {} }]);
      expect([await amounts('tea'), await amounts('rum')]).toMatchObject([{ revision: next }, { revision: next }]);
      await expect(write(3, [{ name: 'rum', expected: revision }])).rejects.toMatchObject({ code: 'stream-conflict' });
    });

    test('a level changes with the events, and is read back whole', async () => {
      await start();
      await write(1, [take('tea', 4), take('rum', 1)]);
      await write(2, [{ name: 'tea', expected: 'any', held: -1, spent: 1 }]);
      expect(await amounts('tea')).toEqual({
        name: 'tea',
        revision: 3,
        free: 6,
        held: 3,
        spent: 1,
        data: { name: 'Tea' },
      });
      expect(await fixture.store.findLevels(['none'])).toEqual([]);
      const names = async (...page: [string, string, number]) =>
        (await fixture.store.listLevels(...page)).map(({ name }) => name);
      expect(await names('', '', 9)).toEqual(['rum', 'tea']);
      expect(await names('', 'rum', 9)).toEqual(['tea']);
      expect(await names('t', '', 9)).toEqual(['tea']);
      expect(await names('', '', 1)).toEqual(['rum']);
    });

    test('an append that takes more than there is changes nothing', async () => {
      await start();
      const inbox = { consumer: 'saga', messageId: 'm' };
      const append = (changes: LevelChange[]) =>
        outcome(
          fixture.store.append([{ stream: 's', expected: 0, events: [newEvent(1)] }], { inbox, levels: changes }),
        );
      expect(await append([take('tea', 1), take('rum', 4)])).toBe('level-short');
      expect(await append([take('tea', 1), take('none', 1)])).toBe('level-short');
      expect(await append([{ name: 'tea', expected: 'any', held: -1 }])).toBe('level-short');
      expect(await amounts('tea')).toMatchObject({ revision: 1, free: 10 });
      expect(await waiting(fixture.store, 'log')).toEqual([]);
      expect(await append([take('tea', 1), take('rum', 3)])).toBe('ok');
    });

    test('a change at another revision conflicts, and a level is made once', async () => {
      await start();
      const change = (expected: number, more = {}) =>
        outcome(fixture.store.append([], { levels: [{ name: 'tea', expected, ...more }] }));
      expect(await change(0, { free: 5, data: {} })).toBe('stream-conflict');
      expect(await change(2, { free: 5 })).toBe('stream-conflict');
      expect(await change(1)).toBe('ok');
      expect(await change(1, { free: 5 })).toBe('ok');
      expect(await change(1)).toBe('stream-conflict');
      expect(await amounts('tea')).toMatchObject({ revision: 2, free: 15, data: { name: 'Tea' } });
      expect(await outcome(fixture.store.append([], { levels: [{ name: 'none', expected: 0 }] }))).toBe('ok');
      expect(await amounts('none')).toBeUndefined();
      const made = await Promise.all(
        [0, 1].map((at) => outcome(writers[at]!.append([], { levels: [make('new', 1)] }))),
      );
      expect(made.sort()).toEqual(['ok', 'stream-conflict']);
    });

    test('data alone is written only at its revision, and not by an append that fails', async () => {
      await start();
      const note = (n: number, expected: number) => outcome(write(n, [{ name: 'receipt', expected, data: { n } }]));
      expect([await note(1, 1), await note(2, 0)]).toEqual(['stream-conflict', 'ok']);
      expect([await note(3, 0), await note(4, 2), await note(2, 1)]).toEqual(Array(3).fill('stream-conflict'));
      expect(await note(5, 1)).toBe('ok');
      expect(await amounts('receipt')).toMatchObject({ revision: 2, free: 0, held: 0, spent: 0, data: { n: 5 } });
    });

    test('an append that relies on too little being there conflicts with enough, and with nothing else', async () => {
      await start();
      const rely = (name: string, below: number) =>
        outcome(fixture.store.append([], { levels: [{ name, expected: 'any', below }] }));
      expect([await rely('rum', 3), await rely('rum', 4), await rely('none', 1)]).toEqual([
        'stream-conflict',
        'ok',
        'ok',
      ]);
      await write(1, [take('rum', 1)]);
      expect(await rely('rum', 3)).toBe('ok');
      expect(await amounts('rum')).toMatchObject({ revision: 2, free: 2 });
    });

    test('of many that take at once, at two processes, as many succeed as there is, and others are not held up', async () => {
      await start();
      const outcomes = await Promise.all(
        Array.from({ length: 60 }, (_, n) =>
          outcome(write(n, [n % 3 === 0 ? take('rum', 1) : take('tea', 1)], (n % 2) as 0 | 1)),
        ),
      );
      expect(outcomes.filter((each) => each === 'ok')).toHaveLength(13);
      expect(outcomes.filter((each) => each === 'level-short')).toHaveLength(47);
      expect(await fixture.store.findLevels(['tea'])).toMatchObject([{ free: 0, held: 10, revision: 11 }]);
      expect(await fixture.store.findLevels(['rum'])).toMatchObject([{ free: 0, held: 3, revision: 4 }]);
      expect(await waiting(fixture.store, 'log')).toHaveLength(13);
      for (const [n, each] of outcomes.entries()) await expectStream(fixture.store, `s-${n}`, each === 'ok' ? [n] : []);
    });

    test('what fails for another reason takes nothing', async () => {
      await start();
      await fixture.store.append([{ stream: 's-5', expected: 0, events: [newEvent(0)] }], {
        response: storedResponse('k'),
      });
      const outcomes = await Promise.all([
        ...Array.from({ length: 10 }, (_, n) => outcome(write(n, [take('tea', 1)]))),
        outcome(fixture.store.append([], { response: storedResponse('k'), levels: [take('tea', 1)] })),
      ]);
      expect(outcomes).toEqual([
        ...Array.from({ length: 10 }, (_, n) => (n === 5 ? 'stream-conflict' : 'ok')),
        'key-used',
      ]);
      expect(await amounts('tea')).toMatchObject({ free: 1, held: 9 });
    });

    test('many that change overlapping levels in any order all succeed', async () => {
      const names = Array.from({ length: 20 }, (_, n) => `level-${n}`);
      await fixture.store.append([], { levels: names.map((name) => make(name, 1_000)) });
      await start();
      await Promise.all(
        Array.from({ length: 200 }, (_, n) =>
          write(
            n,
            Array.from({ length: 8 }, (_, k) => take(names[(n * 7 + k * 3) % 20]!, 1)),
            (n % 2) as 0 | 1,
          ),
        ),
      );
      const held = (await fixture.store.findLevels(names)).reduce((sum, level) => sum + level.held, 0);
      expect(held).toBe(1_600);
    });
  });
}
