import { OF_ORDER, type Column, type Fields } from '../columns/fields.ts';
import type { OrderRow } from './identify-rows.ts';

/** The most rows of one order that are buffered. Later rows are filled in from these. */
const MOST_HELD = 1_000;

interface Completion {
  /** Whether a row without a product sums up an order, and so is left out. */
  hasSummaries: boolean;
  /** Default values for the fields that are still blank. */
  constants: Partial<Fields>;
}

/**
 * Fills a row's blank order fields from other rows of the same order, since many shops write them on one row only.
 * @param rows in which those of one order are adjacent
 */
export async function* completeRows(rows: AsyncIterable<OrderRow>, completion: Completion): AsyncGenerator<OrderRow> {
  let held: OrderRow[] = [];
  let said: Partial<Fields> = {};
  let order: string | undefined;
  for await (const row of rows) {
    if (row.order !== order || held.length === MOST_HELD) {
      yield* fill(held, said, completion);
      held = [];
    }
    if (row.order !== order) said = {};
    order = row.order;
    held.push(row);
    if (isOfOrder(row)) for (const column of OF_ORDER) said[column] ||= row.fields[column];
  }
  yield* fill(held, said, completion);
}

function* fill(rows: OrderRow[], said: Partial<Fields>, { hasSummaries, constants }: Completion): Generator<OrderRow> {
  for (const row of rows) {
    if (!isOfOrder(row)) yield row;
    else if (!hasSummaries || row.fields.productId !== '') {
      const fields = { ...row.fields };
      for (const column of OF_ORDER) fields[column] ||= said[column] ?? '';
      for (const [column, value] of Object.entries(constants)) fields[column as Column] ||= value;
      yield { ...row, fields };
    }
  }
}

/** Whether a row can supply its order's fields. A row with an error cannot, since its cells are uncertain. */
function isOfOrder({ fields, error }: OrderRow): boolean {
  return error === undefined && fields.orderId !== '';
}
