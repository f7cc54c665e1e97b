import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from '@jest/globals';

// A manual stays readable only while it is short. To add to a full one, cut or merge something else.

const root = path.resolve(import.meta.dirname, '../..');
const read = (page: string) => readFileSync(path.join(root, page), 'utf8');
const pagesIn = (pattern: string) => globSync(pattern, { cwd: root });
const linkedFrom = (page: string) =>
  new Set(
    [...read(page).matchAll(/\]\(([^)#]+\.md)/g)].map(([, target = '']) => path.join(path.dirname(page), target)),
  );

test.each([
  ['docs/{start,build,operate}/*.md', 45_000],
  ['docs/**/*.md', 85_000],
])('%s has at most %d words', (pattern, most) => {
  const words = pagesIn(pattern).flatMap((page) => read(page).match(/\S+/g) ?? []);
  expect(words.length).toBeGreaterThan(most / 2);
  expect(words.length).toBeLessThanOrEqual(most);
});

test('the README leads to a dozen pages at most', () => {
  expect(linkedFrom('README.md').size).toBeLessThanOrEqual(12);
});

test("the manual's first page leads to each of its pages", () => {
  const linked = linkedFrom('docs/README.md');
  expect(pagesIn('docs/{start,build,operate,reference,evidence}/*.md').filter((page) => !linked.has(page))).toEqual([]);
});
