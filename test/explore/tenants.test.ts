import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { expect, jest, test } from '@jest/globals';
import fc from 'fast-check';
import { leaks } from '../planted-bugs/tables.ts';
import { SEARCH_TIMEOUT_MS, searchRuns } from './runs.ts';
import { tenantsAreApart } from './tenants/play.ts';

jest.setTimeout(SEARCH_TIMEOUT_MS);
const runs = searchRuns({ quick: 6, long: 500 });

test('what a tenant sees in its tables never depends on what another has done', () =>
  fc.assert(tenantsAreApart, { ...runs, endOnFailure: true }));

test.each(leaks)('the search finds that $description', async ({ name, quickSeed }) => {
  const seed = process.env['EXPLORE'] ? runs.seed : quickSeed;
  const script = path.join(import.meta.dirname, 'tenants/play-planted.ts');
  const { stdout } = await promisify(execFile)(process.execPath, [script, name, String(seed)]);
  expect(stdout).toMatch(/^found in run \d+: [^]*south: /);
});
