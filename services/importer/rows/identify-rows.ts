import { hash } from 'node:crypto';
import { NO_FIELDS, OF_ORDER, type RawRow } from '../columns/fields.ts';
import type { RowFilter } from './choose-rows.ts';
import { TotalRows } from './total-rows.ts';

/** A row, and the order it belongs to. */
export interface OrderRow extends RawRow {
  /** The shop's id of the order. A row without a readable id is grouped with the order before it. */
  order: string;
  /** A number that adjacent rows of one order share. */
  group: number;
  /** The line number of the row just above, if that row has no readable order id and so may belong to this order. */
  stray?: number | undefined;
  /** The user's choice of rows leaves this row out. Its fields are blank, and it is only counted. */
  isLeftOut?: true;
}

/** Returns the order id of the next row; blank if it cannot be determined. */
export type OrderIdOf = (row: RawRow) => string;

/** Finds out which order each row belongs to. Rows of totals are dropped. */
export async function* identifyRows(
  rows: AsyncIterable<RawRow>,
  orderIdOf: OrderIdOf,
  isChosen: RowFilter,
): AsyncGenerator<OrderRow> {
  let order = '';
  let stray: number | undefined;
  let group = 0;
  const totals = new TotalRows();
  for await (const row of rows) {
    if (totals.has(row)) continue;
    const orderId = orderIdOf(row);
    if (!isChosen(row, orderId)) {
      yield { ...row, fields: NO_FIELDS, order, group, isLeftOut: true };
      continue;
    }
    const isStray = orderId === '';
    if (!isStray && orderId !== order) group += 1;
    order = orderId || order;
    yield { ...row, fields: { ...row.fields, orderId }, order, group, stray: isStray ? undefined : stray };
    stray = isStray ? row.line : undefined;
  }
}

/**
 * Reads order ids from their column. A row without order id, customer and date continues the order above.
 * @param tellsOrders whether the table has order-level columns, such as customer or date. Without them, a row with a
 * blank id never continues the order above.
 */
export function idsFromColumn(tellsOrders: boolean): OrderIdOf {
  let above = '';
  return ({ fields, error }) => {
    above = fields.orderId || above;
    const goesOn = tellsOrders && error === undefined && OF_ORDER.every((column) => fields[column] === '');
    return goesOn ? above : fields.orderId;
  };
}

/**
 * Derives an order id from a hash of the row's cells, so that the id stays the same when other rows are added or
 * deleted. Identical rows are numbered.
 */
export function idsFromContent(): OrderIdOf {
  const seen = new Map<string, number>();
  return ({ cells }) => {
    const digest = hash('sha256', JSON.stringify(cells), 'buffer').toString('hex', 0, 8);
    const count = (seen.get(digest) ?? 0) + 1;
    seen.set(digest, count);
    return count === 1 ? `row-${digest}` : `row-${digest}-${count}`;
  };
}
