import { storableName } from '../fold/terms.ts';
import type { Kind } from './kinds.ts';
import { beginningOf, toPlainText } from './words.ts';

/** Texts are sorted by this many characters, so that each fits into an entry of a PostgreSQL index. */
const SORTED_LENGTH = 100;

/**
 * Encodes a value as a text whose bytes sort as the values do, so that no store needs a collation or a type.
 * @returns undefined if the value is not of that kind
 */
export function toSortable(kind: Kind, value: unknown): string | undefined {
  if (kind === 'integer' || kind === 'number') return encodeNumber(value);
  if (typeof value !== 'string') return undefined;
  if (kind === 'instant') return encodeNumber(toEpoch(value));
  return beginningOf(toPlainText(value), SORTED_LENGTH).toWellFormed().replaceAll('\0', '\x01');
}

/**
 * Encodes a value that forms a group. Different values give different texts without control characters. A number and
 * its text are the same, as in `by`.
 */
export function toGroupable(kind: Kind, value: string | number | boolean): string {
  const isNumber = (kind === 'integer' || kind === 'number') && String(Number(value)) === String(value);
  return (isNumber ? encodeNumber(Number(value))?.toUpperCase() : undefined) ?? `_${storableName(String(value))}`;
}

/** Reads a time of ISO 8601. One without an offset counts as UTC, so that it is the same on every machine. */
function toEpoch(text: string): number {
  const [match, time, offset] = /^\d{4}-\d\d-\d\d(?:(T[\d:.]+)(Z|[+-]\d\d:\d\d)?)?$/.exec(text) ?? [];
  // `Date` drops the leading zeros of a fraction with more than nine digits.
  const cut = text.replace(/(\.\d{3})\d+/, '$1');
  return match === undefined ? NaN : Date.parse(time && !offset ? `${cut}Z` : cut);
}

/** The bits of a double sort as the numbers do once the sign bit is flipped, and for a negative number all others too. */
function encodeNumber(value: unknown): string | undefined {
  if (typeof value !== 'number' || Number.isNaN(value)) return undefined;
  const bytes = Buffer.alloc(8);
  bytes.writeDoubleBE(value === 0 ? 0 : value);
  for (const [at, byte] of bytes.entries()) bytes[at] = byte ^ (value < 0 ? 0xff : at === 0 ? 0x80 : 0);
  return bytes.toString('hex');
}
