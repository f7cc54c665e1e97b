import { problem, type Problem } from './problem.ts';
import type { OrderRow } from './rows/identify-rows.ts';
import { areDaysApart } from './values/times.ts';

/** Doubts that the rows with one order id are one order, and each of them once. */
export class RowDoubts {
  readonly #seen = new Map<string, OrderRow>();
  #first: OrderRow | undefined;

  /** @param isUndone whether it is a return, which may come later. @returns why the row may not belong to its order */
  find(row: OrderRow, isUndone: boolean): Problem | undefined {
    return this.#findRepeated(row) ?? (isUndone ? undefined : this.#findOtherDay(row));
  }

  /** Exports that overlap and were put together have rows twice, apart from each other. One right below the other is a second piece. */
  #findRepeated(row: OrderRow): Problem | undefined {
    const { productId, quantity, unitPrice, lineTotal } = row.fields;
    const said = [productId, quantity, unitPrice, lineTotal].join('\n');
    const same = this.#seen.get(said);
    if (!same) this.#seen.set(said, row);
    if (!same || same.group === row.group) return undefined;
    const text = 'order <> has the same row on line <> already; import files that overlap one by one';
    return problem(text, row.order, same.line);
  }

  /** Ids that begin anew each day or year would make one order of several. */
  #findOtherDay(row: OrderRow): Problem | undefined {
    this.#first ??= row;
    const { line, fields } = this.#first;
    const [first, here] = [fields.placedAt, row.fields.placedAt];
    if (!areDaysApart(first, here)) return undefined;
    return problem(
      'order <> is of {} on line <>, and of {} here; two orders need two ids',
      row.order,
      first,
      line,
      here,
    );
  }
}
