export interface Page {
  limit: number;
  offset: number;
}

export interface Statement {
  text: string;
  values?: unknown[] | undefined;
}

const COUNT = String.raw`(\$?\d+)(?:::\w+)?`;
const LIMIT = String.raw`\b(?:limit|fetch\s+(?:first|next))\s+${COUNT}(?:\s+rows?\s+only)?`;
const OFFSET = String.raw`\boffset\s+${COUNT}(?:\s+rows?)?`;
const END = String.raw`(?:[\s;]|--.*(?:\r?\n|$)|/\*[^*]*\*/)*$`;
const LAST_CLAUSES = new RegExp(String.raw`(?:${OFFSET}\s+)?${LIMIT}(?:\s+${OFFSET})?${END}`, 'i');

/**
 * Returns the statement for all rows of a list, if this statement asks for a page of that list with its last clauses.
 * A limit at any other place, as in a subquery, need not count the rows of the result.
 */
export function withoutPage({ text, values = [] }: Statement, page: Page): Statement | undefined {
  const found = LAST_CLAUSES.exec(text);
  if (!found) return undefined;
  // Drizzle leaves out an offset of 0.
  const [, offsetBefore = '0', limit = '', offset = offsetBefore] = found;
  if (countOf(limit, values) !== page.limit || countOf(offset, values) !== page.offset) return undefined;
  return dropCounts(text.slice(0, found.index), values, limit, offset);
}

/** Takes the parameters of a limit and an offset out of a list's values; undefined if the list itself uses one of them. */
function dropCounts(list: string, values: unknown[], limit: string, offset: string): Statement | undefined {
  const places = [limit, offset].filter((count) => count.startsWith('$'));
  if (list.match(/\$\d+/g)?.some((place) => places.includes(place))) return undefined;
  // A statement must use each of its parameters up to the last. A limit or an offset of null has no effect.
  const kept = values.map((value, at) => (places.includes(`$${at + 1}`) ? null : value));
  while (places.includes(`$${kept.length}`)) kept.pop();
  const clause = (name: string, count: string) =>
    places.includes(count) && Number(count.slice(1)) <= kept.length ? ` ${name} ${count}` : '';
  return { text: list + clause('limit', limit) + clause('offset', offset), values: kept };
}

/** Whether a statement has the limit of a page at any place. */
export function hasLimit({ text, values = [] }: Statement, { limit }: Page): boolean {
  return [...text.matchAll(new RegExp(LIMIT, 'gi'))].some(([, count = '']) => countOf(count, values) === limit);
}

/** Whether a statement has asked for a page with a limit of its own, and has got that many rows. One row is a lookup. */
export function fillsLowerLimit(statement: Statement, { offset }: Page, rows: number): boolean {
  return rows > 1 && withoutPage(statement, { limit: rows, offset }) !== undefined;
}

function countOf(count: string, values: unknown[]): number {
  return Number(count.startsWith('$') ? values[Number(count.slice(1)) - 1] : count);
}
