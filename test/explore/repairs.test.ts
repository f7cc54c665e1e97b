import { expect, jest, test } from '@jest/globals';
import * as fc from 'fast-check';
import { harmfulRepairs } from '../planted-bugs/repairs.ts';
import { repairsDoNoHarm, tally } from './repairs/play.ts';
import { SEARCH_TIMEOUT_MS, searchRuns, searchWithBug } from './runs.ts';

jest.setTimeout(SEARCH_TIMEOUT_MS);
const runs = searchRuns({ quick: 15, long: 1_000 });

test('after any dumps and recoveries, the right dump brings every event back, or the service says why not', async () => {
  await fc.assert(repairsDoNoHarm, runs);
  if (process.env['EXPLORE']) console.log(tally);
  expect(tally.straight).toBeGreaterThan(0);
});

for (const { name, description } of process.env['EXPLORE'] ? harmfulRepairs : [])
  test(`the search finds that ${description}`, async () => {
    expect(await searchWithBug(name, runs.seed)).toMatch(
      /found in run \d+: .*(the log has|was left out or given up|serves without published events)/,
    );
  });
