import { expect, test } from '@jest/globals';
import { findDeviations, updateRow } from './compare.ts';
import type { Counts } from './counts.ts';
import { formatTable, parseTable, type Row } from './table.ts';

const row: Row = {
  feature: 'a saga',
  setup: 'serve',
  size: 1,
  cells: {
    statements: { count: 2, isTimed: false },
    buffers: { count: 200, isTimed: true },
    promises: { count: 1_000, isTimed: false },
  },
  why: '',
};
const measure = (counts: Counts) => ({
  counts: { statements: 2, buffers: 200, promises: 1_000, ...counts },
  things: 1,
});
const offIn = (counts: Counts, holdsTimed = false) =>
  findDeviations(row, measure(counts), holdsTimed).map(({ column }) => column);

test.each<[string, Counts, string[]]>([
  ['a rise by less than a tenth', { promises: 1_090 }, []],
  ['a rise by more than a tenth', { promises: 1_110 }, ['promises']],
  ['a fall by less than a fifth', { promises: 810 }, []],
  ['a fall by more than a fifth', { promises: 790 }, ['promises']],
  ['a stray heartbeat', { statements: 2.4 }, []],
  ['a further statement', { statements: 3 }, ['statements']],
  ['a further row', { rows: 1 }, ['rows']],
  ['work of a kind that the row lacks', { requests: 1 }, ['requests']],
])('%s', (_, counts, expected) => expect(offIn(counts)).toEqual(expected));

test('a count that depends on time is held only by a full run, and more loosely', () => {
  expect(offIn({ buffers: 400 })).toEqual([]);
  expect(offIn({ buffers: 260 }, true)).toEqual([]);
  expect(offIn({ buffers: 400 }, true)).toEqual(['buffers']);
});

test('without a reason, a fall is written down and a rise is not', () => {
  const { cells, why } = updateRow(row, measure({ statements: 3, buffers: 100, promises: 990 }), '', true);
  expect({ cells, why }).toEqual({ cells: { ...row.cells, buffers: { count: 100, isTimed: true } }, why: '' });
});

test('only a full run changes a count that depends on time', () => {
  expect(updateRow(row, measure({ buffers: 20 }), '', false)).toEqual(row);
});

test('a reason goes only to a row that rose', () => {
  expect(updateRow(row, measure({ statements: 3 }), 'Receipts', false)).toMatchObject({
    cells: { statements: { count: 3 } },
    why: 'Receipts',
  });
  expect(updateRow(row, measure({ promises: 500 }), 'Receipts', false).why).toBe('');
});

test('the table is read as it was written, and a reason cannot break it', () => {
  expect(parseTable(formatTable([{ ...row, why: 'One | two\nthree' }]))).toEqual([{ ...row, why: 'One two three' }]);
});

test('a count that is no number is refused, since it would hold nothing', () => {
  expect(() => parseTable(formatTable([row]).replace('1,000', 'many'))).toThrow(/no row of the budget: \| a saga/);
});
