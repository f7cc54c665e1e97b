import type { Problem } from '../problem.ts';

/** The ways to write the discount of a line: an amount, a fraction of 1, or hundredths. */
export const DISCOUNTS = ['discount', 'discountRate', 'discountPercent'] as const;

/** What an import can read of a row. */
export const COLUMNS = [
  'placedAt',
  'time',
  'orderId',
  'customerId',
  'productId',
  'productName',
  'variant',
  'quantity',
  'unitPrice',
  'lineTotal',
  ...DISCOUNTS,
  'currency',
  'status',
  'cancelledAt',
] as const;
export type Column = (typeof COLUMNS)[number];

/** What a row says, as text; blank where nothing. */
export type Fields = Record<Column, string>;

export const NO_FIELDS = Object.fromEntries(COLUMNS.map((column) => [column, ''])) as Fields;

/** What one row says of a whole order. */
export const OF_ORDER = ['placedAt', 'time', 'customerId', 'currency', 'status', 'cancelledAt'] as const;

/** A row as text. */
export interface RawRow {
  /** Its first line, where it has several, counted from 1. */
  line: number;
  /** Of the file, up to the end of this row. */
  bytes: number;
  fields: Fields;
  /** All its cells, read or not, in the order of the heading. */
  cells: string[];
  /** What is wrong with it as a whole; of its fields only the order id counts then, and is blank where it cannot be told. */
  error?: Problem;
}
