import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { freeze, isolate } from './isolation.ts';
import { decodeState, encodeState } from './snapshot.ts';

const states = fc.anything({ withSet: true, withMap: true, withDate: true, withBigInt: true, withNullPrototype: true });
const throughSnapshot = (state: unknown) => {
  const encoded = encodeState(state);
  return encoded.type === 'encoded' ? decodeState(JSON.parse(JSON.stringify(encoded.json))) : encoded.what;
};
const shown = (state: unknown) => fc.stringify(state);

/** Changes every Set, Map and Date of a state in place. */
function spoil(value: unknown): void {
  if (typeof value !== 'object' || value === null) return;
  (value instanceof Set || value instanceof Map ? [...value] : Object.values(value)).forEach(spoil);
  if (value instanceof Set) value.add('spoilt');
  if (value instanceof Map) value.set('spoilt', 1);
  if (value instanceof Date) value.setTime(42);
}

test('any state comes back from a snapshot as it was, in the same order', async () => {
  await fc.assert(
    fc.property(states, (state) => shown(throughSnapshot(state)) === shown(state)),
    { seed: 1, numRuns: 500 },
  );
});

test('no change to an isolated state reaches the original', async () => {
  const holds = (state: unknown) => {
    const before = shown(state);
    const copy = isolate(state);
    expect(shown(copy)).toBe(before);
    spoil(copy);
    expect(shown(state)).toBe(before);
  };
  await fc.assert(fc.property(states, holds), { seed: 1, numRuns: 500 });
});

test('an object that a state holds twice, or within itself, is one object in a copy and after a snapshot', () => {
  const seat: { taken: Set<unknown> } = { taken: new Set() };
  seat.taken.add(seat);
  for (const again of [isolate, throughSnapshot]) {
    const { seats, current } = again({ seats: [seat], current: seat }) as { seats: unknown[]; current: typeof seat };
    expect([seats.includes(current), current.taken.has(current), current === seat]).toEqual([true, true, false]);
  }
});

test('an object of a class keeps its methods in a copy, and is named instead of being stored', () => {
  class Voters {
    names = new Set<string>();
    add(name: string) {
      return this.names.add(name).size;
    }
  }
  const state = { poll: { voters: new Voters() } };
  expect([isolate(state).poll.voters.add('ada'), isolate(state).poll.voters.add('bob')]).toEqual([1, 1]);
  expect(throughSnapshot(state)).toBe('an object of the class Voters at state.poll.voters');
  expect(throughSnapshot({ next: () => 1 })).toBe('a function at state.next');
});

test('what hides its data is opaque', () => {
  class Counter {
    #count = 0;
    next() {
      return (this.#count += 1);
    }
  }
  const values = [new Counter(), new (class extends Counter {})(), new WeakMap(), new (class extends Set {})()];
  expect(values.map((value) => freeze({ value }))).toEqual(values.map(() => 'opaque'));
});
