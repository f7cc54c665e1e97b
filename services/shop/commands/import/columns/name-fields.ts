import type { CsvRecord } from '../file/csv-records.ts';
import type { Columns } from './columns.ts';
import { COLUMNS, NO_FIELDS, type Fields, type RawRow } from './fields.ts';
import { problem, type Problem } from '../problem.ts';

/** Whether a row below the names of the columns explains them, such as their units: no number stands where there should be some. */
export function isExplanation({ quantity, unitPrice, lineTotal, placedAt }: Fields): boolean {
  const numbers = [quantity, unitPrice, lineTotal].filter((text) => text !== '');
  return numbers.length > 1 && ![placedAt, ...numbers].some((text) => /\d/.test(text));
}

/** Names the fields of a record. @returns undefined for a remark, which is no row. */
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

/** A shop gives each variant an SKU of its own, if any, and has a word for the only variant of a product. */
function needsVariant({ productId, productName, variant }: Fields): boolean {
  return productId === productName && variant !== 'Regular';
}

function hasTimeApart({ placedAt, time }: Fields): boolean {
  return placedAt !== '' && time !== '' && time !== placedAt && !placedAt.includes(':');
}

/** What people and databases write where there is nothing. */
const NOTHING = /^(?:-+|–|—|[Nn]\/[Aa]|NULL|\\N)$/;

function first(fields: string[], places: number[]): string {
  for (const place of places) {
    const field = fields[place] ?? '';
    if (field !== '' && !NOTHING.test(field)) return field.startsWith('="') ? field.slice(2, -1) : field; // so written, spreadsheets keep leading zeros
  }
  return '';
}

/** Spreadsheets may leave empty fields behind the last column. */
function describeWidth(fields: string[], width: number): Problem | undefined {
  if (fields.length === width || (fields.length > width && fields.slice(width).every((field) => field === '')))
    return undefined;
  return problem(`it has <> fields where the heading has ${width}`, fields.length);
}

/** The order id of a row that lacks fields or has too many is in its place where no free text stands before it, which a separator in it would shift. */
function hasCertainOrderId(fields: Fields, { of }: Columns): boolean {
  const place = Math.min(...of.orderId);
  const before = COLUMNS.filter((column) => of[column].some((each) => each < place));
  return (
    before.length === place &&
    before.every((column) => fields[column] !== '' && (column !== 'placedAt' || /^\d{1,4}[-/.]/.test(fields.placedAt)))
  );
}
