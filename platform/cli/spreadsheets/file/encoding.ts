import { isAscii } from 'node:buffer';

/**
 * A file's character encoding, by a name that TextDecoder knows. Other encodings are converted to UTF-8 before reading.
 */
export type Encoding = string;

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
 * Detects the encoding of a text.
 * @returns undefined for a text with one byte a letter, or with too few letters to tell
 */
export async function detectEncoding(chunks: AsyncIterable<Buffer>): Promise<Encoding | undefined> {
  // The library is imported lazily, so that other commands do not load it.
  const { analyse } = await import('chardet');
  // chardet tells the single-byte encodings apart by the language of prose, which a table does not have. It would take
  // one in ten Windows-1252 tables for Polish, Baltic or Japanese.
  const found = analyse(await takeSample(chunks)).find(
    ({ name, confidence }) => confidence >= 80 && !/^(ISO-8859|windows|KOI8)-/.test(name),
  );
  return found?.name === 'ASCII' ? 'utf-8' : found?.name.toLowerCase();
}

/** Returns the first chunk of a text, and two chunks from where it leaves ASCII, which may be far into a large file. */
async function takeSample(chunks: AsyncIterable<Buffer>): Promise<Buffer> {
  const sample: Buffer[] = [];
  for await (const chunk of chunks) {
    const isLast = !sample.every(isAscii);
    if (isLast || sample.length === 0 || !isAscii(chunk)) sample.push(chunk);
    if (isLast) break;
  }
  return Buffer.concat(sample);
}

function startsWith(head: Buffer, bytes: number[]): boolean {
  return bytes.every((byte, at) => head[at] === byte);
}
