import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { choosePlan, rowsOf, type Choice } from './plan.ts';
import { nameOf, parseTable } from './table.ts';

const namesIn = (choice: Choice) => rowsOf(choosePlan(choice)).map(nameOf);

test('the table has the rows that a full run counts, and no others', () => {
  const rows = parseTable(readFileSync(new URL('table.md', import.meta.url), 'utf8'));
  expect(rows.map(nameOf).sort()).toEqual(namesIn({ only: [], topology: 'both', isFull: true }).sort());
});

test('a run can be limited to some features under `serve`', () => {
  expect(namesIn({ only: ['a command', 'shop'], topology: 'serve', isFull: true })).toEqual([
    'a command (serve, 1×)',
    'a command (serve, 10×)',
    'an order of the shop (serve, 1×)',
    'an order of the shop (serve, 10×)',
  ]);
});
