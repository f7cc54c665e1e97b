import { expect, test } from '@jest/globals';
import { encode } from '@tradewind/messages/codec.ts';
import { contract } from '@tradewind/messages/contract.ts';
import * as fc from 'fast-check';
import { z } from 'zod';
import { foldIntents, intentOf } from './changes.ts';
import { createFold } from './fold.ts';

const shows = contract('shows', { events: { Changed: z.object({ showId: z.string(), how: z.string(), n: z.int() }) } });

interface Guest {
  name: string;
  tags?: string[];
  extra?: unknown;
}
interface Row {
  guests: Guest[];
  last?: Guest | undefined;
}

const guest = (n: number): Guest => ({ name: ` guest ${n} ` });
const at = ({ guests }: Row, n: number) => guests[n % guests.length] ?? guest(n);
const inPlace = (change: (row: Row, n: number) => unknown) => (row: Row, n: number) => (change(row, n), row);

const CHANGES: Record<string, (row: Row, n: number) => Row | undefined> = {
  append: (row, n) => ({ ...row, guests: [...row.guests, guest(n)] }),
  prepend: (row, n) => ({ ...row, guests: [guest(n), ...row.guests] }),
  remove: (row, n) => ({ ...row, guests: row.guests.filter((each) => each !== at(row, n)) }),
  repeat: (row, n) => ({ guests: [...row.guests, at(row, n)], last: at(row, n) }),
  reverse: inPlace((row) => row.guests.reverse()),
  rename: inPlace((row, n) => (at(row, n).name = ` renamed ${n}`)),
  renameLast: inPlace((row, n) => row.last && (row.last.name = `last ${n}`)),
  tag: inPlace((row, n) => at(row, n).tags?.push(`t${n}`)),
  untag: inPlace((row, n) => delete at(row, n).tags),
  shareTags: inPlace((row, n) => Object.assign(at(row, n), { tags: at(row, n + 1).tags })),
  addUnknown: inPlace((row, n) => Object.assign(at(row, n), { unknown: n })),
  showUnknown: (row, n) => ({ ...row, last: { name: Object.keys(at(row, n)).join() } }),
  addDate: inPlace((row, n) => (at(row, n).extra = new Date(n))),
  showType: (row, n) => ({ ...row, last: { name: typeof at(row, n).extra } }),
  freeze: inPlace((row, n) => Object.freeze(at(row, n))),
  clone: (row) => structuredClone(row),
  spoil: inPlace((row, n) => n === 0 && (at(row, n).name = '')),
  fail: inPlace((row, n) => n === 0 && at(row, n).tags?.push('half done') && JSON.parse('{')),
  end: (row, n) => (n === 0 ? undefined : row),
};

let checked = 0;
const guestSchema = z.object({
  name: z
    .string()
    .trim()
    .min(1)
    .refine(() => (checked += 1) > 0),
  tags: z.array(z.string()).default([]),
  extra: z.unknown().optional(),
});
const initial = (): Row => ({ guests: Array.from({ length: 100 }, (_, n) => guest(n)) });
const fold = createFold('lists', {
  from: [shows],
  key: 'showId',
  row: z.object({ guests: z.array(guestSchema).max(400), last: guestSchema.optional() }),
  on: {
    Changed: (row: Row | undefined, { how, n }: { how: string; n: number }) => CHANGES[how]?.(row ?? initial(), n),
  },
} as never);

function foldChanges(changes: (readonly [string, number])[], options?: { opens: boolean }) {
  const intents = changes.map(([how, n], place) => {
    const stamp = {
      id: `e${place}`,
      source: '/shows',
      partitionkey: 's',
      correlationid: 's',
      causationid: 's',
      now: 0,
    };
    const event = encode(shows.Changed.definition, { showId: 's', how, n }, stamp);
    return intentOf(fold, { topic: 'shows', envelope: { ...event, subject: 's', streamversion: place + 1 } });
  });
  const { error, ...folded } = foldIntents(intents, { rows: new Map(), streams: new Map() }, options);
  return { ...folded, error: String(error).split('\n')[0] };
}

test('a row that stays parsed through a batch comes out as if each event had parsed it anew', async () => {
  const change = fc.tuple(fc.constantFrom(...Object.keys(CHANGES)), fc.nat(4));
  await fc.assert(
    fc.property(fc.array(change, { minLength: 10, maxLength: 30 }), (changes) => {
      expect(foldChanges(changes)).toEqual(foldChanges(changes, { opens: false }));
    }),
    { numRuns: 150 },
  );
});

test('an event checks only the items of a list that it has changed, and the list as a whole', () => {
  const appends = (count: number) => Array.from({ length: count }, (_, n) => ['append', n] as const);
  checked = 0;
  expect(foldChanges(appends(300)).count).toBe(300);
  expect(checked).toBe(101 + 102 + 298);
  expect(foldChanges(appends(301))).toMatchObject({ count: 300, error: expect.stringContaining('Too big') });
});
