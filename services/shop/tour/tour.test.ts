import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { readQueries } from '../../../charts/test/dashboard.ts';
import { above, below, drawLines, goes } from './graphs/lines.ts';
import { steps } from './steps/list.ts';

const page = readFileSync(new URL('../docs/tour.md', import.meta.url), 'utf8');
const graphs = [...steps].flatMap(([name, step]) => step.graphs.map((graph) => [name, graph] as const));

test.each(graphs)('%s fails if its gauge is frozen or absent', (_, { isKept }) => {
  const frozen = [0, 0.33, 1, 20, Number.NaN].map((value) => ({ name: 'any', values: Array(20).fill(value) }));
  expect(isKept(frozen)).toBe(false);
  expect(isKept([])).toBe(false);
});

test.each(graphs)('%s has its panel, and the page has its command and its graph', (name, { panel, promise }) => {
  const [dashboard, title] = panel;
  expect(readQueries(dashboard as never).map((query) => query.panel)).toContain(title);
  expect(page).toContain(`make tour STEP=${name}\n`);
  expect(page).toContain(`✓ ${promise}`);
});

test.each([
  ['balancing', 3],
  ['failure', 4],
])('%s fails unless %i replicas have had traffic', (name, replicas) => {
  const [shares] = steps.get(name)!.graphs;
  const others = Array.from({ length: replicas - 1 }, () => ({ name: 'other', values: [0.33, 0.5] }));
  const lines = [{ name: 'victim', values: [0.33, 0] }, ...others];
  expect(shares!.isKept(lines)).toBe(true);
  expect(shares!.isKept(lines.slice(0, -1))).toBe(false);
});

test('one line must meet the conditions, in their order', () => {
  const peaks = goes(above(3), below(1));
  expect(peaks([{ name: 'a', values: [0, 5, Number.NaN, 0] }])).toBe(true);
  expect(peaks([{ name: 'a', values: [0, 5, Number.NaN] }])).toBe(false);
  expect(peaks([5, 0].map((value) => ({ name: 'a', values: [value] })))).toBe(false);
});

test('lines share a scale, and only 0 gets the lowest bar', () => {
  const lines = [
    { name: 'orders', values: [0, 0.01, Number.NaN, 7] },
    { name: 'bank', values: [1, 2, 3, 4] },
  ];
  expect(drawLines(lines, 's')).toEqual(['bank    ▂▃▄▅  up to 4 s', 'orders  ▁▂·█  up to 7 s']);
});
