import { areDaysApart } from '@tradewind/cli/spreadsheets/values/times.ts';
import { problem, type Problem } from './problem.ts';
import type { OrderRow } from './rows/identify-rows.ts';

/** Detects rows with one order id that are probably duplicates, or belong to different orders. */
export class SuspectRows {
  readonly #seen = new Map<string, OrderRow>();
  #first: OrderRow | undefined;

  /**
   * Checks one row.
   * @param isUndone whether it is a return, which may come later.
   * @returns why the row may not belong to its order
   */
  find(row: OrderRow, isUndone: boolean): Problem | undefined {
    return this.#findRepeated(row) ?? (isUndone ? undefined : this.#findOtherDay(row));
  }

  /**
   * Detects a repeated row, as in overlapping exports that were concatenated. A copy directly below the original counts
   * as a second unit.
   */
  #findRepeated(row: OrderRow): Problem | undefined {
    const { productId, quantity, unitPrice, lineTotal } = row.fields;
    const said = [productId, quantity, unitPrice, lineTotal].join('\n');
    const same = this.#seen.get(said);
    if (!same) this.#seen.set(said, row);
    if (!same || same.group === row.group) return undefined;
    const text = 'order <> has the same row on line <> already; import files that overlap one by one';
    return problem(text, row.order, same.line);
  }

  /**
   * Detects rows of one id on different days. Ids that restart each day or year would merge several orders into one.
   */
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
