import { expect, test } from '@jest/globals';
import { findNearNames } from './near-names.ts';

test.each([
  ['North', ['north']],
  ['nroth', ['north']],
  ['org|42', ['_.org.7C42']],
  ['org%7C42', ['_.org.7C42']],
  ['o-1', ['acme/o-1']],
  ['south', []],
  ['b', []],
])('%s may mean %j', (given, meant) => {
  expect(findNearNames(given, ['north', 'forth', '_.org.7C42', 'acme/o-1', 'a'])).toEqual(meant);
});
