import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { digestLines, addDigests } from './lines-digest.ts';

const lines = fc.array(
  fc.record({ productId: fc.string({ minLength: 1, maxLength: 12 }), quantity: fc.integer({ min: 1, max: 10_000 }) }),
  { maxLength: 15 },
);

test('digests do not depend on the order of lines, and add up', async () => {
  await fc.assert(
    fc.property(lines, lines, (some, more) => {
      expect(digestLines([...more, ...some])).toBe(addDigests(digestLines(some), digestLines(more)));
      expect(digestLines([...some].reverse())).toBe(digestLines(some));
      expect(Number.isSafeInteger(digestLines(some))).toBe(true);
    }),
    { numRuns: 100 },
  );
});

test('one unit more, or of another product, is another digest', async () => {
  await fc.assert(
    fc.property(lines, fc.string({ minLength: 1, maxLength: 12 }), (some, productId) => {
      expect(digestLines([...some, { productId, quantity: 1 }])).not.toBe(digestLines(some));
      expect(digestLines([{ productId, quantity: 1 }])).not.toBe(
        digestLines([{ productId: `${productId}x`, quantity: 1 }]),
      );
    }),
    { numRuns: 100 },
  );
});
