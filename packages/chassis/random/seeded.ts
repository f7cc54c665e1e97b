import type { Random } from '../random.ts';

/**
 * Creates a reproducible source of randomness: the same seed gives the same numbers and ids on every machine. Ids look
 * like UUIDs of version 7 with a counter in place of the time, so that later ones sort after earlier ones.
 * @param seed a number, or a name such as `7:orders` for an independent sequence under seed 7
 */
export function seededRandom(seed: number | string): Random {
  const word = sfc32(seed);
  const hex = (): string => word().toString(16).padStart(8, '0');
  let made = 0;
  return {
    // Two random words give 53 bits, the precision of a double.
    next: () => ((word() >>> 5) * 2 ** 26 + (word() >>> 6)) / 2 ** 53,
    bytes: (count) => Uint8Array.from({ length: count }, word),
    id() {
      made += 1;
      const [count, a, b, c] = [made.toString(16).padStart(12, '0'), hex(), hex(), hex()];
      const variant = ((parseInt(a.slice(0, 1), 16) & 3) | 8).toString(16);
      return `${count.slice(0, 8)}-${count.slice(8)}-7${a.slice(1, 4)}-${variant}${a.slice(5)}-${b}${c.slice(0, 4)}`;
    },
  };
}

/** Chris Doty-Humphrey's Small Fast Counting generator with 32-bit words; it passes PractRand. */
function sfc32(seed: number | string): () => number {
  let [a, b, c] = [hash(`a${seed}`), hash(`b${seed}`), hash(`c${seed}`)];
  let counter = 1;
  const next = (): number => {
    const sum = (((a + b) | 0) + counter) | 0;
    counter = (counter + 1) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = (((c << 21) | (c >>> 11)) + sum) | 0;
    return sum >>> 0;
  };
  for (let warmUp = 0; warmUp < 12; warmUp += 1) next();
  return next;
}

/** Computes the 32-bit FNV-1a hash, which gives similar seeds different states. */
function hash(text: string): number {
  let value = 0x811c9dc5;
  for (let index = 0; index < text.length; index += 1) value = Math.imul(value ^ text.charCodeAt(index), 0x01000193);
  return value | 0;
}
