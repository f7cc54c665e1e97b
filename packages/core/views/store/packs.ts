import type { StoredRow } from './port.ts';

// A view that appends stores the entries that one commit adds under a term as one row, called a pack. A pack's key is made of that
// term and a number, so a pack needs no entry in the index. Any other row of such a view is a single entry, with its term in the index.

/** This character sorts last, so the packs come after the single entries. */
const FIRST = '\u{10ffff}';
/** The character that ends the term in a key, and the one after it. A term of `by` has neither. */
const [END, AFTER_END] = ['\x01', '\x02'];

/** The digits of a pack's number. The packs of a term are numbered from 1. */
export const PACK_DIGITS = 10;

/** A pack ends with the entry that brings it to this many characters, so that a page reads little more than it shows. */
const PACK_LENGTH = 32_000;

/** Returns the range of the keys of a term's packs. Each of those keys is `from`, followed by a number. */
export function packRange(term: string): { from: string; to: string } {
  return { from: FIRST + term + END, to: FIRST + term + AFTER_END };
}

/** Returns the term of a stored row that is a pack, and otherwise undefined. */
export function termOfPack({ key, row }: StoredRow): string | undefined {
  return row.startsWith('[') ? key.slice(FIRST.length, -END.length - PACK_DIGITS) : undefined;
}

/** Packs entries in their order. A pack is a JSON array with each entry on a line of its own, so it is split without being parsed. */
export function toPacks(entries: string[]): string[] {
  const groups: string[][] = [];
  let length = PACK_LENGTH;
  for (const entry of entries) {
    if (length >= PACK_LENGTH) {
      groups.push([]);
      length = 0;
    }
    groups.at(-1)?.push(entry);
    length += entry.length;
  }
  return groups.map((group) => `[\n${group.join('\n,\n')}\n]`);
}

/** Returns the entries of a pack. Any other row is its own only entry. */
export function unpack(row: string): string[] {
  return row.split('\n').filter((line) => line.length > 1);
}
