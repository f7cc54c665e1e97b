import { OF_ORDER, type RawRow } from '../columns/fields.ts';
import { TotalRows } from './total-rows.ts';

/** A row, and the order it belongs to. */
export interface OrderRow extends RawRow {
  /** The shop's id of the order. A row whose order cannot be told goes with the order in front of it. */
  order: string;
  /** Rows of one order that stand together in the file have the same. */
  group: number;
  /** Line of a row right in front of it whose order cannot be told: it may be of this one. */
  stray?: number | undefined;
}

/**
 * Finds out which order each row belongs to. One that says nothing of an order goes on with that above it; totals are no rows.
 * @param tellsOrders whether the table has columns of whole orders: without them a blank id is only a blank
 */
export async function* identifyRows(rows: AsyncIterable<RawRow>, tellsOrders = true): AsyncGenerator<OrderRow> {
  let order = '';
  let stray: number | undefined;
  let group = 0;
  const totals = new TotalRows();
  for await (const row of rows) {
    if (totals.has(row)) continue;
    const orderId = findOrderId(row, tellsOrders ? order : '');
    const isStray = orderId === '';
    if (!isStray && orderId !== order) group += 1;
    order = orderId || order;
    yield { ...row, fields: { ...row.fields, orderId }, order, group, stray: isStray ? undefined : stray };
    stray = isStray ? row.line : undefined;
  }
}

/** Where nothing on a row says which order it is of, nor whose or of when, it goes on with that above: many spreadsheets leave out what stands there. */
function findOrderId({ fields, error }: RawRow, above: string): string {
  const goesOn = error === undefined && OF_ORDER.every((column) => fields[column] === '');
  return fields.orderId || (goesOn ? above : '');
}
