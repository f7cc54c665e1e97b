import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';
import type { Audit } from './audit.ts';
import { InnTestBed } from './conformance/inn-test-bed.ts';
import { bookings, inn, rooms } from './conformance/inn.ts';
import { invariant } from './invariant.ts';

const bed = new InnTestBed();

/** The room r1 is held for a booking that is declined, then for one that is confirmed; r2 for another. */
beforeAll(async () => {
  await bed.open();
  for (const [bookingId, roomId] of [
    ['poor-cy', 'r1'],
    ['ada', 'r1'],
    ['bo', 'r2'],
  ] as const) {
    await bed.book(bookingId, roomId);
    await bed.settle();
  }
});
afterAll(() => bed.stop());

async function judge(declared: Audit) {
  bed.system = inn(declared);
  const line = (await bed.check()).invariants.find(({ says }) => says === 'it holds')!;
  return { ...line, breaches: line.breaches.first.map(({ subject, detail }) => `${subject}: ${detail}`) };
}

const held = { from: [rooms], key: 'roomId', initial: 0, on: { Held: (times: number) => times + 1 } } as const;
const counting = { ...held, initial: 0 };

test('a key that does not hold is named with its sentence, or else with its state', async () => {
  expect(
    await judge(invariant('it holds', { ...counting, holds: (times) => times < 2 || `held ${times} times` })),
  ).toMatchObject({
    name: 'it-holds',
    kind: 'settled',
    judged: 2,
    of: 'keys',
    breaches: ['r1: held 2 times'],
  });
  const named = invariant('it holds', { ...counting, name: 'twice', of: 'rooms', holds: (times) => times === 2 });
  expect(await judge(named)).toMatchObject({ name: 'twice', of: 'rooms', breaches: ['r2: its state is 1'] });
});

test('a key is in flight until its own condition says that it has settled', async () => {
  const declared = invariant('it holds', { ...counting, settled: (times) => times > 1, holds: (times) => times > 1 });
  expect(await judge(declared)).toMatchObject({ holds: true, judged: 1, inFlight: 1 });
});

test('what holds always is judged after each event, not only at the end', async () => {
  const declare = (always: boolean) =>
    invariant('it holds', {
      from: [rooms],
      key: 'roomId',
      initial: { empty: false },
      on: { Held: () => ({ empty: false }), Released: () => ({ empty: true }) },
      always,
      holds: ({ empty }) => !empty,
    });
  expect(await judge(declare(false))).toMatchObject({ breaches: [] });
  expect(await judge(declare(true))).toMatchObject({ kind: 'always', breaches: ['r1: its state is {"empty":true}'] });
});

test('an event may have several keys or none, and each key has a state of its own to change', async () => {
  const declared = invariant('it holds', {
    from: [rooms, bookings],
    key: ({ bookingId, roomId }) => (bookingId === 'poor-cy' ? undefined : [roomId, 'all', 'all']),
    initial: { seen: [''] },
    on: {
      'bookings.Confirmed'(state, { bookingId }, { key }) {
        state.seen.push(`${bookingId}@${key}`);
        return state;
      },
      Cancelled: (state) => state,
    },
    holds: ({ seen }) => seen.join(' ').trim(),
  });
  expect((await judge(declared)).breaches).toEqual(['r1: ada@r1', 'all: ada@all bo@all', 'r2: bo@r2']);
});

test('a function that throws is a breach that names it, and the check goes on', async () => {
  const fail = (): never => {
    throw new Error('oops');
  };
  const holds = () => true;
  const firstBreach = async (declared: Audit) => (await judge(declared)).breaches[0];
  expect(await firstBreach(invariant('it holds', { ...counting, on: { Held: fail }, holds }))).toBe(
    'r1: the handler of Held failed: oops',
  );
  expect(await firstBreach(invariant('it holds', { ...counting, key: fail, holds }))).toBe(
    'room-r1: the key of Held failed: oops',
  );
  expect(await firstBreach(invariant('it holds', { ...counting, holds: fail }))).toBe('r1: "holds" failed: oops');
  expect(await firstBreach(invariant('it holds', { ...counting, settled: fail, holds }))).toBe(
    'r1: "settled" failed: oops',
  );
});

test('a state that JSON would lose is refused, though no state is spilled', async () => {
  const initial: { guests?: Set<string> } = {};
  const declared = invariant('it holds', {
    ...held,
    initial,
    on: { Held: () => ({ guests: new Set(['ada']) }) },
    holds: () => true,
  });
  await expect(judge(declared)).rejects.toThrow('must return a state that is JSON on Held, without a Set');
});

const holds = () => true;
const spa = contract('spa', { events: { Held: z.object({ roomId: z.string() }) } });

test.each<[string, () => unknown]>([
  ['needs a sentence first', () => invariant(' ', { ...counting, holds })],
  [
    'is JSON, without a Map',
    () => invariant('x', { ...held, initial: { by: new Map() }, on: { Held: (state) => state }, holds }),
  ],
  ['needs a handler in "on"', () => invariant('x', { ...counting, key: () => '', on: {}, holds })],
  ['both "always" and "settled"', () => invariant('x', { ...counting, always: true, settled: holds, holds })],
  [
    'rooms and bookings commit at different instants',
    () =>
      invariant('x', {
        ...counting,
        from: [rooms, bookings],
        on: { Held: (n) => n, Confirmed: (n) => n },
        always: true,
        holds,
      }),
  ],
  ['reads spa, which is not in the system', () => inn(invariant('x', { ...counting, from: [spa], holds }))],
  // @ts-expect-error A system lists its invariants.
  ['must be a list', () => inn({ 'it holds': holds })],
  // @ts-expect-error Two contracts have the event.
  ["write 'rooms.Held' or 'spa.Held'", () => invariant('x', { ...counting, from: [rooms, spa], holds })],
  [
    'handles Burnt, which is not an event',
    // @ts-expect-error No contract has the event.
    () => invariant('x', { ...counting, on: { Burnt: (n: number) => n }, holds }),
  ],
  // @ts-expect-error The function is missing.
  ['needs a function "holds"', () => invariant('x', counting)],
])('a declaration is refused: %s', (message, declare) => {
  expect(declare).toThrow(message);
});

test('a key that an event lacks, and a state of another shape, are type errors', () => {
  expect(() =>
    // @ts-expect-error Cleaned has no bookingId.
    invariant('x', { from: [rooms], key: 'bookingId', initial: 0, on: { Held: (n) => n, Cleaned: (n) => n }, holds }),
  ).toThrow('is bookingId, which rooms.Cleaned lacks');
  // @ts-expect-error The state is a number.
  invariant('x', { from: [rooms], key: 'roomId', initial: 0, on: { Held: (_, { roomId }) => roomId }, holds });
});
