import { guardFormulas } from './formula-guard.ts';

/** Excel reads a file as UTF-8 only if it begins with this mark. */
export const BYTE_ORDER_MARK = '\uFEFF';

/** Writes one line by RFC 4180. A text is quoted, and gets an apostrophe where a spreadsheet would begin a formula. */
export function toCsvLine(values: readonly unknown[]): string {
  return `${values.map(toCell).join(',')}\r\n`;
}

function toCell(value: unknown): string {
  if (value === undefined || value === null) return '';
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  return `"${guardFormulas(text).replaceAll('"', '""')}"`;
}
