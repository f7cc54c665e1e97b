import { expect, test } from '@jest/globals';
import type { Counts, Sample } from './counts.ts';
import { estimate, totalOf } from './estimate.ts';

const slots = (of: (slot: number) => Record<string, Counts>): Sample[] =>
  Array.from({ length: 20 }, (_, slot) => new Map(Object.entries(of(slot))));

test('background jobs are left out, although each slot has one', () => {
  const samples = slots((slot) => ({ append: { statements: 1, buffers: 30 }, [`job ${slot % 3}`]: { statements: 4 } }));
  expect(totalOf(estimate(samples), 1)).toEqual({ statements: 1, buffers: 30 });
});

test('work that slips into the next slot changes nothing', () => {
  const samples = slots((slot) => ({ orders: { promises: { 7: 100, 8: 300 }[slot] ?? 200 } }));
  expect(totalOf(estimate(samples), 1)).toEqual({ promises: 200 });
});

test('rows that are written later for several calls count for each, and are shared among its things', () => {
  const samples = slots((slot) => ({ wal: { rows: slot % 5 === 0 ? 40 : 0 } }));
  expect(totalOf(estimate(samples), 2)).toEqual({ rows: 4 });
});

test('one burst of rows is left out', () => {
  const samples = slots((slot) => ({ wal: { rows: slot === 3 ? 30 : 2 } }));
  expect(totalOf(estimate(samples), 1)).toEqual({ rows: 2 });
});
