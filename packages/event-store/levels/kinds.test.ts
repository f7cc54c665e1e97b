import { globSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { kindOfLevel, LEVEL_KINDS } from './kinds.ts';

test.each([
  ['receipt:trips.crossing:reserve:0:acme/t-1', LEVEL_KINDS.receipt],
  ['store:unique:key', LEVEL_KINDS.uniqueKey],
  ['store:unique:keyboard-1f3a', LEVEL_KINDS.uniqueProgress],
  ['slow-calls', LEVEL_KINDS.slowCalls],
  ['slow-calls-of-mine', undefined],
  ['product-receipt:1', undefined],
])('the kind of the level %s', (name, kind) => {
  expect(kindOfLevel(name)).toBe(kind);
});

test('each kind has one owner, which gives it the listed schema', () => {
  const root = new URL('../../../', import.meta.url);
  const sources = globSync('{packages,platform}/**/!(*.test).ts', { cwd: root }).map((file) =>
    readFileSync(new URL(file, root), 'utf8'),
  );
  const owned = [...sources.join().matchAll(/new TypedLevels<([\w[\]]+(?:<\w+>)?)[^>]*>\(\s*'(\w+)'/g)].map(
    ([, schema, kind]) => [kind, schema],
  );
  // The owner and the history are read by SQL, before the store is opened. Nothing reads `tenantsDeleted`.
  const listed = Object.entries(LEVEL_KINDS).flatMap(([kind, { schema }]) =>
    ['owner', 'history', 'tenantsDeleted'].includes(kind) ? [] : [[kind, schema]],
  );
  expect(owned.sort()).toEqual(listed.sort());
});
