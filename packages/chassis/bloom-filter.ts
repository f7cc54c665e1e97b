const BITS = 2 ** 27;
const HASHES = 5;

/**
 * A Bloom filter: a set of strings in 16 MiB, whatever their number. It has no false negatives. The false-positive rate
 * is one in ten million with a million members, and one in 7,000 with five million.
 */
export class BloomFilter {
  #bits: Uint8Array | undefined;
  /** The first members are kept as they are, so that a small set is exact and small. */
  readonly #first = new Set<string>();

  add(text: string): void {
    if (this.#first.size < 10_000) return void this.#first.add(text);
    const bits = (this.#bits ??= new Uint8Array(BITS / 8));
    for (const place of placesOf(text)) bits[place >>> 3] = (bits[place >>> 3] ?? 0) | (1 << (place & 7));
  }

  has(text: string): boolean {
    const bits = this.#bits;
    if (this.#first.has(text)) return true;
    return bits !== undefined && placesOf(text).every((place) => (bits[place >>> 3] ?? 0) & (1 << (place & 7)));
  }
}

/** Derives the indexes of a string's bits from two hashes of the string. */
function placesOf(text: string): number[] {
  let [first, second] = [0x811c9dc5, 0x9e3779b9];
  for (let at = 0; at < text.length; at += 1) {
    first = Math.imul(first ^ text.charCodeAt(at), 0x01000193);
    second = Math.imul(second ^ (second >>> 15) ^ text.charCodeAt(at), 0x85ebca6b);
  }
  return Array.from({ length: HASHES }, (_, n) => (first + Math.imul(n, second | 1)) >>> 5);
}
