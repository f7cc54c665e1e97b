import { quote } from '../problem.ts';
import { COLUMNS, type Column } from './fields.ts';
import { ANY_SHOP, shops, type Shop, type ShopName } from './shops.ts';

/** Where the columns stand that are read. */
export interface Columns {
  /** How many there are in all. */
  width: number;
  /** Of several the first counts that is not blank. */
  of: Record<Column, number[]>;
  /** What they are called in the file. */
  names: Partial<Record<Column, string[]>>;
  shop: Shop;
}

/** Columns that a user names, in place of those of the shop; blank for one that is not to be read. */
export type OwnColumns = Partial<Record<Column, string>>;

/** What is to be found in a heading. */
export interface ColumnChoice {
  shop: Shop;
  own: OwnColumns;
  /** Columns that the table must have. */
  needed: readonly Column[];
  /** Columns of the table that it is joined with, where `own` may name them too. */
  joined?: string[];
}

export const NEEDED = ['placedAt', 'orderId', 'customerId', 'productId', 'quantity', 'unitPrice'] as const;

/**
 * Finds the columns by their names, whatever their case and spacing.
 * @returns what is wrong with the heading where it lacks one, or names one twice.
 */
export function findColumns(heading: string[], { shop, own, needed, joined = [] }: ColumnChoice): Columns | string {
  const names = heading.map(normalizeName);
  const places = (name: string) =>
    names.flatMap((each, place) => (each !== '' && each === normalizeName(name) ? [place] : []));
  const wanted = (column: Column) =>
    own[column] === undefined ? (shop.columns[column] ?? []) : [own[column]].filter((name) => name !== '');
  const others = new Set(joined.map(normalizeName));
  const unknown = Object.values(own).find(
    (name) => name !== '' && places(name).length === 0 && !others.has(normalizeName(name)),
  );
  if (unknown !== undefined) return `names no column ${quote(unknown)}; it names ${listNames(heading)}`;
  const used = (column: Column) => wanted(column).find((name) => places(name).length > 0) ?? '';
  const twice = COLUMNS.map(used).find((name) => places(name).length > 1);
  if (twice !== undefined) return `names ${twice} twice; rename the column that does not count`;
  const of = Object.fromEntries(COLUMNS.map((column) => [column, wanted(column).flatMap(places)])) as Columns['of'];
  const missing = needed.filter((column) => !isGiven(column, of, shop));
  if (missing.length === 0) {
    const named = COLUMNS.filter((column) => of[column].length > 0);
    const called = (column: Column) => of[column].map((place) => heading[place] ?? '');
    return { width: heading.length, of, shop, names: Object.fromEntries(named.map((each) => [each, called(each)])) };
  }
  return `names no column ${missing.join(', ')}; say which it is, as ${describeFlags(missing)}; it names ${listNames(heading)}`;
}

function describeFlags(missing: Column[]): string {
  const price = missing.includes('unitPrice') ? ' (lineTotal=NAME if that is the price of all pieces together)' : '';
  const guests = missing.includes('customerId') ? ', and --guests replay where no customer is told' : '';
  return missing.map((column) => `--column ${column}=NAME`).join(' ') + price + guests;
}

function isGiven(column: Column, of: Columns['of'], { rowIsPiece }: Shop): boolean {
  if (column === 'quantity' && rowIsPiece) return true;
  return of[column].length > 0 || (column === 'unitPrice' && of.lineTotal.length > 0);
}

/** The shop whose export has these columns. */
export function recognizeShop(heading: string[]): ShopName {
  const names = new Set(heading.map(normalizeName));
  const isOf = ({ signs = [] }: Shop) => signs.some((sign) => sign.every((name) => names.has(normalizeName(name))));
  return (Object.keys(shops) as ShopName[]).find((name) => isOf(shops[name])) ?? ANY_SHOP;
}

/** How many columns of any shop a line names: the one that names most is the heading. */
export function countColumns(line: string[], own: OwnColumns = {}): number {
  const wanted = new Set(Object.values(own).map(normalizeName));
  return new Set(line.map(normalizeName).filter((name) => KNOWN_NAMES.has(name) || wanted.has(name))).size;
}

const MOST_NAMES = 12;

function listNames(heading: string[]): string {
  const names = heading.filter((name) => name !== '');
  return names.slice(0, MOST_NAMES).map(quote).join(', ') + (names.length > MOST_NAMES ? ', …' : '');
}

/** `Order ID`, `order_id` and `orderId` are one name, with accents or without. */
function normalizeName(name: string): string {
  return name
    .toLowerCase()
    .normalize('NFD')
    .replaceAll(/[^\p{L}\p{N}]/gu, '');
}

const KNOWN_NAMES = new Set(
  Object.values<Shop>(shops)
    .flatMap(({ columns }) => Object.values(columns).flat())
    .map(normalizeName),
);
