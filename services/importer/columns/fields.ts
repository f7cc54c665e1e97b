import type { Problem } from '../problem.ts';

/** The columns that can hold a line's discount: as an amount, as a fraction (0.15), or as a percentage (15). */
export const DISCOUNTS = ['discount', 'discountRate', 'discountPercent'] as const;

/** The columns that an import can read. */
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

/** The text of each column in a row; blank if the row has none. */
export type Fields = Record<Column, string>;

export const NO_FIELDS = Object.fromEntries(COLUMNS.map((column) => [column, ''])) as Fields;

/** The columns that describe a whole order rather than one line. */
export const OF_ORDER = ['placedAt', 'time', 'customerId', 'currency', 'status', 'cancelledAt'] as const;

/** One row of the file, before its values are parsed. */
export interface RawRow {
  /** The number of the row's first line in the file, counted from 1. */
  line: number;
  /** The number of bytes in the file up to the end of this row. */
  bytes: number;
  fields: Fields;
  /** All cells of the row, read or not, in the order of the header. */
  cells: string[];
  /**
   * An error of the row as a whole. Only the row's order id is then used, which is blank if it cannot be determined.
   */
  error?: Problem;
}
