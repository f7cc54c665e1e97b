import { OF_ORDER, type Column, type Fields } from '../columns/fields.ts';
import type { OrderRow } from './identify-rows.ts';

/** Rows of one order that are held until all of them are there; the others are filled with what these say. */
const MOST_HELD = 1_000;

interface Completion {
  /** Whether a row without a product sums up an order; it is left out then. */
  hasSummaries: boolean;
  /** Values for what is still blank. */
  constants: Partial<Fields>;
}

/**
 * Fills what a row leaves blank of its order with what other rows of it say: many shops write it on one row only.
 * @param rows those of one order stand together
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

/** Of a row in error it is not certain what it says, nor of whom. */
function isOfOrder({ fields, error }: OrderRow): boolean {
  return error === undefined && fields.orderId !== '';
}
