import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from '@jest/globals';

const root = path.resolve(import.meta.dirname, '../..');
const read = (page: string) => readFileSync(path.join(root, page), 'utf8');
const pagesIn = (pattern: string) => globSync(pattern, { cwd: root });
const linkedFrom = (page: string) =>
  new Set(
    [...read(page).matchAll(/\]\(([^)#]+\.md)/g)].map(([, target = '']) => path.join(path.dirname(page), target)),
  );

test('the README leads to a dozen pages at most', () => {
  expect(linkedFrom('README.md').size).toBeLessThanOrEqual(12);
});

test("the manual's first page leads to each of its pages", () => {
  const linked = linkedFrom('docs/README.md');
  expect(pagesIn('docs/{start,build,operate,reference,evidence}/*.md').filter((page) => !linked.has(page))).toEqual([]);
});
