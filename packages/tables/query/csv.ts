/** Excel reads a file as UTF-8 only if it begins with this mark. */
export const BYTE_ORDER_MARK = '\uFEFF';

/** A spreadsheet runs a cell that begins with one of these signs, also in their full-width forms, or after white space. */
const FORMULA = /^(?=[\t\r\n]|\s*[=+\-@＝＋－＠])/;
/** A spreadsheet that expects another separator ignores our quotes, and begins a cell after each of its own. */
const INNER_FORMULA = /(?<=[;\t\r\n])(?=[ "]{0,20}(?:=|[+\-@][^;\t\r\n]{0,200}[(|!]))/g;

/** Writes one line by RFC 4180. A text is quoted, and gets an apostrophe where a spreadsheet would begin a formula. */
export function toCsvLine(values: readonly unknown[]): string {
  return `${values.map(toCell).join(',')}\r\n`;
}

function toCell(value: unknown): string {
  if (value === undefined || value === null) return '';
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  return `"${text.replace(FORMULA, "'").replace(INNER_FORMULA, "'").replaceAll('"', '""')}"`;
}
