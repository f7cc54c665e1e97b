import { createHash } from 'node:crypto';

const BITS = 2 ** 26;

/**
 * A Bloom filter of 8 MB. It recognises every name that it has seen, and among millions mistakes a few new ones for
 * seen.
 */
export class BloomFilter {
  readonly #bits = new Uint8Array(BITS / 8);

  /**
   * Adds a name.
   * @returns whether it was probably there before
   */
  testAndAdd(name: string): boolean {
    const hash = createHash('sha256').update(name).digest();
    let known = true;
    for (let at = 0; at < 32; at += 4) {
      const bit = hash.readUInt32LE(at) % BITS;
      const [byte, mask] = [bit >>> 3, 1 << (bit & 7)];
      known &&= ((this.#bits[byte] ?? 0) & mask) !== 0;
      this.#bits[byte] = (this.#bits[byte] ?? 0) | mask;
    }
    return known;
  }
}
