import type { CsvRecord } from '@tradewind/cli/spreadsheets/file/csv-records.ts';
import type { Columns } from './columns.ts';
import { COLUMNS, NO_FIELDS, type Fields, type RawRow } from './fields.ts';
import { problem, type Problem } from '../problem.ts';

/**
 * Whether a row below the header only explains the columns, such as their units: it has text but no digits where
 * quantity, prices and date belong.
 */
export function isExplanation({ quantity, unitPrice, lineTotal, placedAt }: Fields): boolean {
  const numbers = [quantity, unitPrice, lineTotal].filter((text) => text !== '');
  return numbers.length > 1 && ![placedAt, ...numbers].some((text) => /\d/.test(text));
}

/**
 * Maps the cells of a CSV record to the import's columns.
 * @returns undefined for a remark line, which is not a data row.
 */
export function nameFields({ line, bytes, fields, error }: CsvRecord, columns: Columns): RawRow | undefined {
  if (columns.shop.remarks?.test(fields.join())) return undefined;
  const named = readColumns(fields, columns);
  const wrong = error === undefined ? describeWidth(fields, columns.width) : problem(error);
  const cells = fields.slice(0, columns.width);
  if (wrong === undefined) return { line, bytes, fields: named, cells };
  if (!hasCertainOrderId(named, columns)) named.orderId = '';
  return { line, bytes, fields: named, cells, error: wrong };
}

function readColumns(fields: string[], { of, shop }: Columns): Fields {
  const named = { ...NO_FIELDS };
  for (const column of COLUMNS) named[column] = first(fields, of[column]);
  if (of.status.length > 1)
    named.status = of.status
      .map((place) => first(fields, [place]))
      .filter(Boolean)
      .join('\n');
  if (shop.columns.variant && !needsVariant(named)) named.variant = '';
  if (hasTimeApart(named)) named.placedAt += ` ${named.time}`;
  return named;
}

/**
 * Whether a row's variant must be added to its product id: only if the id is just the product's name, since a SKU
 * already identifies the variant. `Regular` is the placeholder for a product's only variant.
 */
function needsVariant({ productId, productName, variant }: Fields): boolean {
  return productId === productName && variant !== 'Regular';
}

function hasTimeApart({ placedAt, time }: Fields): boolean {
  return placedAt !== '' && time !== '' && time !== placedAt && !placedAt.includes(':');
}

/** Matches the placeholders that people and databases write for a missing value. */
const NOTHING = /^(?:-+|–|—|[Nn]\/[Aa]|NULL|\\N)$/;

function first(fields: string[], places: number[]): string {
  for (const place of places) {
    const field = fields[place] ?? '';
    // Spreadsheets write a value as `="007"` to keep its leading zeros.
    if (field !== '' && !NOTHING.test(field)) return field.startsWith('="') ? field.slice(2, -1) : field;
  }
  return '';
}

/**
 * Reports a row with the wrong number of fields. Empty fields after the last column, which spreadsheets may leave, are
 * allowed.
 */
function describeWidth(fields: string[], width: number): Problem | undefined {
  if (fields.length === width || (fields.length > width && fields.slice(width).every((field) => field === '')))
    return undefined;
  return problem(`it has <> fields where the heading has ${width}`, fields.length);
}

/**
 * Whether the order id of a row with the wrong number of fields can be trusted. It can if no free-text column comes
 * before the id, since a stray separator in such a column would shift the id.
 */
function hasCertainOrderId(fields: Fields, { of }: Columns): boolean {
  const place = Math.min(...of.orderId);
  const before = COLUMNS.filter((column) => of[column].some((each) => each < place));
  return (
    before.length === place &&
    before.every((column) => fields[column] !== '' && (column !== 'placedAt' || /^\d{1,4}[-/.]/.test(fields.placedAt)))
  );
}
