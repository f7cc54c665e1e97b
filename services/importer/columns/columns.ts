import { listNames, quote } from '@tradewind/cli/spreadsheets/quote.ts';
import { COLUMNS, type Column } from './fields.ts';
import { normalizeName } from './likely-column.ts';
import { describeMissing } from './missing-columns.ts';
import { ANY_SHOP, shops, type Shop, type ShopName } from './shops.ts';

/** The positions of the columns that the import reads. */
export interface Columns {
  /** The total number of columns in the file. */
  width: number;
  /**
   * The positions in the file of each import column. If a column has several, the first cell that is not blank counts.
   */
  of: Record<Column, number[]>;
  /** The names that the file uses for each column. */
  names: Partial<Record<Column, string[]>>;
  shop: Shop;
}

/** The user's own names for import columns, which override the shop format's. A blank name means: do not read it. */
export type OwnColumns = Partial<Record<Column, string>>;

/** The columns to look for in a header row. */
export interface ColumnChoice {
  shop: Shop;
  own: OwnColumns;
  /** Columns that the table must have. */
  needed: readonly Column[];
  /** The column names of the second file (the table of orders), which `own` may also refer to. */
  joined?: string[];
}

export const NEEDED = ['placedAt', 'orderId', 'productId', 'quantity', 'unitPrice'] as const;

/**
 * Finds the columns by their names, ignoring case and spacing.
 * @returns an error text if the header lacks a column, or names one twice.
 */
export function findColumns(heading: string[], { shop, own, needed, joined = [] }: ColumnChoice): Columns | string {
  const named = `it names ${listNames(heading)}`;
  const unknown = Object.values(own).find(
    (name) => name !== '' && placesOf(name, [...heading, ...joined]).length === 0,
  );
  if (unknown !== undefined) return `names no column ${quote(unknown)}; ${named}`;
  const prices = [own.unitPrice, own.lineTotal].flatMap((name = '') => placesOf(name, heading));
  const find = (column: Column): number[][] =>
    own[column] === undefined
      ? (shop.columns[column] ?? []).map((name) => placesLike(name, heading).filter((each) => !prices.includes(each)))
      : [placesOf(own[column], heading)];
  const [twice] = COLUMNS.map((column) => find(column).find(({ length }) => length > 0) ?? []).filter(
    ({ length }) => length > 1,
  );
  if (twice) return `names ${quote(heading[twice[0] ?? 0] ?? '')} twice; rename the column that does not count`;
  const of = Object.fromEntries(COLUMNS.map((column) => [column, find(column).flat()])) as Columns['of'];
  const given = COLUMNS.filter((column) => of[column].length > 0);
  const missing = needed.filter(
    (each) => !given.includes(each) && !(each === 'unitPrice' && given.includes('lineTotal')),
  );
  if (missing.length === 0) {
    const called = (column: Column) => of[column].map((place) => heading[place] ?? '');
    return { width: heading.length, of, shop, names: Object.fromEntries(given.map((each) => [each, called(each)])) };
  }
  if (given.length === 0 && heading.some((name) => FIGURES.test(name)))
    return 'has values where the names of the columns should be; add a first line that names them, such as orderId,customerId,productId,quantity,unitPrice';
  const unread = heading.filter((_, place) => !Object.values(of).flat().includes(place));
  return `${describeMissing(missing, unread, given.includes('customerId') ? [] : ['customerId'])}; ${named}`;
}

/** Matches a cell that is a number or a date. */
const FIGURES = /^\d[\d.,:/ -]*$/;

/**
 * Finds the positions of a column name that the user typed. An exact match is preferred, which tells `Discount %` from
 * `Discount`.
 */
export function placesOf(name: string, heading: string[]): number[] {
  const exact = heading.flatMap((each, place) => (each !== '' && each === name ? [place] : []));
  return exact.length > 0 ? exact : placesLike(name, heading);
}

function placesLike(name: string, heading: string[]): number[] {
  const wanted = normalizeName(name);
  return heading.flatMap((each, place) => (wanted !== '' && normalizeName(each) === wanted ? [place] : []));
}

/** Recognises the shop software from the column names of its export. */
export function recognizeShop(heading: string[]): ShopName {
  const names = new Set(heading.map(normalizeName));
  const isOf = ({ signs = [] }: Shop) => signs.some((sign) => sign.every((name) => names.has(normalizeName(name))));
  return (Object.keys(shops) as ShopName[]).find((name) => isOf(shops[name])) ?? ANY_SHOP;
}

/** Counts the known column names in a line. The line with the most is taken as the header. */
export function countColumns(line: string[], own: OwnColumns = {}): number {
  const wanted = new Set(Object.values(own).map(normalizeName));
  return new Set(line.map(normalizeName).filter((name) => KNOWN_NAMES.has(name) || wanted.has(name))).size;
}

const KNOWN_NAMES = new Set(
  Object.values<Shop>(shops)
    .flatMap(({ columns }) => Object.values(columns).flat())
    .map(normalizeName),
);
