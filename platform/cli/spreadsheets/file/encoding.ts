/**
 * A file's character encoding, by a name that TextDecoder knows. Other encodings are converted to UTF-8 before reading.
 */
export type Encoding = string;

const MARKS: [Encoding, number[]][] = [
  ['utf-8', [0xef, 0xbb, 0xbf]],
  ['utf-16le', [0xff, 0xfe]],
  ['utf-16be', [0xfe, 0xff]],
];

const BINARY: [string, number[]][] = [
  ['an .xls workbook, or one with a password', [0xd0, 0xcf, 0x11, 0xe0]],
  ['compressed', [0x1f, 0x8b]],
];

/** Whether a file is a ZIP archive, as an .xlsx workbook is. */
export function isArchive(head: Buffer): boolean {
  return startsWith(head, [0x50, 0x4b, 0x03, 0x04]);
}

/** Names the type of a binary file from its first bytes; undefined for a text file. */
export function describeBinary(head: Buffer): string | undefined {
  return BINARY.find(([, start]) => startsWith(head, start))?.[0];
}

/**
 * Detects the encoding from a file's first bytes: by a byte order mark, or by the zero bytes that UTF-16 has in Latin
 * letters.
 */
export function encodingOfHead(head: Buffer): Encoding | undefined {
  const marked = MARKS.find(([, mark]) => startsWith(head, mark));
  if (marked) return marked[0];
  const zeros = [0, 0];
  for (const [at, byte] of head.entries()) if (byte === 0) zeros[at % 2] = (zeros[at % 2] ?? 0) + 1;
  const [even = 0, odd = 0] = zeros;
  if (Math.max(even, odd) < head.length / 8) return undefined;
  return odd > even ? 'utf-16le' : 'utf-16be';
}

/** Checks whether a file is valid UTF-8. Any other single-byte text is assumed to be Windows-1252. */
export class Utf8Check {
  readonly #decoder = new TextDecoder('utf-8', { fatal: true });

  /**
   * Checks the next chunk.
   * @returns whether all bytes so far may be UTF-8.
   */
  accepts(chunk?: Buffer): boolean {
    try {
      this.#decoder.decode(chunk, { stream: chunk !== undefined });
      return true;
    } catch {
      return false;
    }
  }
}

/**
 * Matches characters that Western languages do not use, and the garbage that other encodings give when read as
 * Windows-1252.
 */
const FOREIGN = /[\u0081\u008d\u008f\u0090\u009d]|(?=[¡-ÿ]{5})[¡-¿]{0,3}[À-ÿ][¡-¿]{0,3}[À-ÿ]|\p{Ll}[¹³¼¾¿]\p{Ll}/u;

/**
 * Whether a text that was read as Windows-1252 seems to be in another encoding, such as `Ëàìïà` for the Russian word
 * for lamp.
 */
export function looksForeign(text: string): boolean {
  return FOREIGN.test(text);
}

function startsWith(head: Buffer, bytes: number[]): boolean {
  return bytes.every((byte, at) => head[at] === byte);
}
