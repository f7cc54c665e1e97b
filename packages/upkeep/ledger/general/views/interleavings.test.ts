import { expect, test } from '@jest/globals';
import { view } from '@tradewind/core/views/view.ts';
import { encode } from '@tradewind/messages/codec.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';
import { explainRow, type Lane } from './interleavings.ts';

const pen = contract('pen', { events: { Wrote: z.object({ letter: z.string() }) } });
const foldOf = (add: (text: string, letter: string) => string) =>
  view('text', {
    from: [pen],
    row: z.object({ text: z.string() }),
    key: () => 'all',
    on: { Wrote: (row, { letter }) => ({ text: add(row?.text ?? '', letter) }) },
  }).fold;
const [appending, sorting] = [
  foldOf((text, letter) => text + letter),
  foldOf((text, letter) => [...text, letter].sort().join('')),
];

/** Builds a partition with one event for each letter, all of one key unless `keyOf` says otherwise. */
function lane(letters: string, keyOf: (letter: string) => string = () => letters): Lane {
  const events = [...letters].map((letter) => ({
    ...encode(
      pen.Wrote.definition,
      { letter },
      { id: letter, source: '', partitionkey: keyOf(letter), correlationid: '', causationid: '', now: 0 },
    ),
    subject: keyOf(letter),
  }));
  return { length: events.length, at: (index) => events[index] };
}
const row = (text: string) => JSON.stringify({ text });

test.each([
  ['abxy', 'possible'],
  ['xyab', 'possible'],
  ['axby', 'possible'],
  ['bxay', 'impossible'],
  ['abx', 'impossible'],
])('of the partitions ab and xy, the row %s is %s', (text, verdict) => {
  expect(explainRow(appending, [lane('ab'), lane('xy')], row(text))).toBe(verdict);
});

test('a key may be overtaken by another of its partition, as after a redrive', () => {
  expect(explainRow(appending, [lane('ab', (letter) => letter)], row('ba'))).toBe('possible');
});

test('among many events of one partition, a row is not wrong because another key has overtaken one', () => {
  const [a, b, c] = ['a'.repeat(30), 'b'.repeat(30), 'c'.repeat(30)];
  expect(explainRow(appending, [lane(a + b + c, (letter) => letter)], row(a + c + b))).toBe('unknown');
});

test('with too many orders to try, a wrong row is found only if the order does not matter', () => {
  const many = [lane('a'.repeat(40)), lane('b'.repeat(40))];
  expect(explainRow(sorting, many, row('wrong'))).toBe('impossible');
  expect(explainRow(appending, many, row('ab'.repeat(40)))).toBe('unknown');
});

test('an event that needs a row may count because of a later maker of another key, also among many events', () => {
  const { fold } = view('count', {
    from: [pen],
    row: z.object({ count: z.number() }),
    key: () => 'all',
    on: { Wrote: (row, { letter }) => (row || letter !== 'n' ? { count: (row?.count ?? 0) + 1 } : undefined) },
  });
  const keyOf = (letter: string) => (letter === 'x' ? 'other' : 'own');
  const explain = (letters: string, count: number) =>
    explainRow(fold, [lane(letters, keyOf)], JSON.stringify({ count }));
  const many = 'a'.repeat(70);
  expect(explain(`n${many}x`, 71)).toBe('possible');
  expect(explain(`n${many}x`, 72)).toBe('possible');
  expect(explain(`n${many}`, 71)).toBe('impossible');
  expect(explain(`${many}x`, 72)).toBe('impossible');
});
