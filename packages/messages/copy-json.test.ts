import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { copyJson } from './copy-json.ts';

const throughText = (value: unknown): unknown => JSON.parse(JSON.stringify([value]))[0];

test('a copy is what JSON gives, whatever the value', async () => {
  const kinds = {
    withDate: true,
    withMap: true,
    withBoxedValues: true,
    withNullPrototype: true,
    withSparseArray: true,
  };
  const key = fc.constantFrom('a', 'b', '1', '__proto__', 'toJSON', 'constructor');
  await fc.assert(
    fc.property(fc.oneof(fc.anything({ ...kinds, key }), fc.jsonValue()), (value) => {
      const [copy, expected] = [copyJson({ value }), throughText({ value })];
      expect(copy).toEqual(expected);
      expect(JSON.stringify(copy)).toBe(JSON.stringify(expected));
    }),
    { numRuns: 1_000 },
  );
});

test('a copy has no negative zero and no undefined field, and shares no object with the original', () => {
  const original = { lines: [{ units: -0, note: undefined }] };
  const copy = copyJson(original) as typeof original;
  expect(copy).toStrictEqual({ lines: [{ units: 0 }] });
  expect(copy.lines[0]).not.toBe(original.lines[0]);
});

test('a value without JSON gives undefined, and one that JSON refuses is refused', () => {
  const circle: unknown[] = [];
  circle.push(circle);
  expect([copyJson(undefined), copyJson(() => 1)]).toEqual([undefined, undefined]);
  expect(() => copyJson(circle)).toThrow(/circular/);
  expect(() => copyJson({ units: 1n })).toThrow(/BigInt/);
});
