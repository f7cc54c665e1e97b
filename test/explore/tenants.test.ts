import { expect, jest, test } from '@jest/globals';
import * as fc from 'fast-check';
import { leaks } from '../planted-bugs/tables.ts';
import { SEARCH_TIMEOUT_MS, searchRuns, searchWithBug } from './runs.ts';
import { tenantsAreApart } from './tenants/play.ts';

jest.setTimeout(SEARCH_TIMEOUT_MS);
const runs = searchRuns({ quick: 6, long: 500 });

test('what a tenant sees in its tables never depends on what another has done', () =>
  fc.assert(tenantsAreApart, { ...runs, endOnFailure: true }));

test.each(leaks)('the search finds that $description', async ({ name, quickSeed }) => {
  const seed = process.env['EXPLORE'] ? runs.seed : quickSeed;
  expect(await searchWithBug(name, seed)).toMatch(/^found in run \d+: [^]*south: /);
});
