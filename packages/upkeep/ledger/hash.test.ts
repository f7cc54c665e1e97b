import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { hashOf } from './hash.ts';

test('fields hash alike in any order, other values do not', () => {
  expect(hashOf({ a: 1, b: [true, null, 'x'] })).toBe(hashOf({ b: [true, null, 'x'], a: 1 }));
  const others = [
    { a: 1 },
    { a: 2 },
    { a: '1' },
    { b: 1 },
    { a: [1] },
    { a: { a: 1 } },
    { a: 1, b: 2 },
    { a: 2, b: 1 },
    { a: 9_000_000_000 },
    {},
    null,
    [1, 2],
    [2, 1],
  ];
  expect(new Set(others.map((each) => hashOf(each))).size).toBe(others.length);
});

test('JSON that came over the wire hashes as before', async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      const wire = JSON.parse(JSON.stringify(value)) as unknown;
      expect(hashOf(wire)).toBe(hashOf(value));
    }),
    { numRuns: 100 },
  );
});
