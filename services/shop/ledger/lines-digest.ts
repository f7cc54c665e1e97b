import { hashOfText } from '@tradewind/upkeep/ledger/hash.ts';

/** The digest's modulus, the prime 2^39 - 7. A weight times 10,000 units is still an exact number. */
const MODULUS = 549_755_813_881;

/**
 * Products and quantities as one number, independent of their order. Digests add up: that of two lists together is the
 * sum of theirs. Two different lists have the same digest once in 5 × 10^11.
 */
export function digestLines(lines: Iterable<{ productId: string; quantity: number }>): number {
  let digest = 0;
  for (const { productId, quantity } of lines) digest = addDigests(digest, productWeight(productId) * quantity);
  return digest;
}

export function addDigests(a: number, b: number): number {
  return (a + b) % MODULUS;
}

/** Hashes a product's id to a weight of 39 bits. */
function productWeight(productId: string): number {
  const low = hashOfText(productId, 0x811c9dc5);
  const high = hashOfText(productId, 0x01000193) >>> 25;
  return (high * 2 ** 32 + (low >>> 0)) % MODULUS;
}
