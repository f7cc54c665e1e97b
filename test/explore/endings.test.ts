import { expect, jest, test } from '@jest/globals';
import * as fc from 'fast-check';
import { wrongEndings } from '../planted-bugs/retention.ts';
import { onlyWhatHasEndedGoes } from './endings/play.ts';
import { SEARCH_TIMEOUT_MS, searchRuns, searchWithBug } from './runs.ts';

jest.setTimeout(2 * SEARCH_TIMEOUT_MS);
const runs = searchRuns({ quick: 1, long: 30 });

test("after expiry and a tenant's deletion, a dump has each mark that should stay, and no other", () =>
  fc.assert(onlyWhatHasEndedGoes, { ...runs, endOnFailure: true }));

// A run takes half a minute, so only the long search looks for the planted bugs.
for (const { name, description } of process.env['EXPLORE'] ? wrongEndings : [])
  test(`the search finds that ${description}`, async () => {
    expect(await searchWithBug(name, runs.seed)).toMatch(
      /found in run \d+: .*(deleted by mistake|left behind|the dry run has counted)/,
    );
  });
