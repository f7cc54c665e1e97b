import { UserError } from '@tradewind/cli/index.ts';
import { currenciesOfHeading } from '@tradewind/cli/spreadsheets/values/currencies.ts';
import { resolve } from '@tradewind/cli/spreadsheets/values/readings.ts';
import { readTime } from '@tradewind/cli/spreadsheets/values/times.ts';
import { DEFAULT_CURRENCY } from '@tradewind/contracts/shown-money.ts';
import { assembleOrders, type JudgedRow, type OrderBatch, type OrderLimits } from './assemble-orders.ts';
import type { HistoryFile } from './history-file.ts';
import { arrangeRows } from './rows/arrange-rows.ts';
import { completeRows } from './rows/complete-rows.ts';
import type { OrderRow } from './rows/identify-rows.ts';
import { judgeRow, type Choices } from './rows/judge-row.ts';
import { parseRow, type Forms, type RowOptions } from './rows/parse-row.ts';
import { PriceGrowth } from './rows/price-growth.ts';
import { surveyRows } from './rows/survey-rows.ts';
import { UnreadColumn, type FileFacts, type Remark } from './rows/unread-column.ts';

export interface ReadingOptions {
  forms: Forms;
  /** The currency of amounts, if nothing in the file states it. */
  currency?: string | undefined;
  /** Whether it matters when orders were placed. */
  usesTime: boolean;
  choices?: Choices & OrderLimits & Pick<RowOptions, 'fractions'>;
  stop: AbortSignal;
  /** Called with the number of bytes read so far in the first pass over the file. */
  surveyed?: (bytes: number) => void;
  /** Called, before the first order, for each unread column that may change the result. */
  noted?: (note: Note) => void;
}

export type Note = Omit<Remark, 'isQuestion'>;

/**
 * Reads the orders of a file in two passes: the first learns how its dates and amounts are written, and the second
 * yields one order at a time.
 * @throws UserError if the formats are ambiguous, or an unread column disagrees with those that are read
 */
export async function readHistory(history: HistoryFile, options: ReadingOptions): Promise<AsyncIterable<OrderBatch>> {
  const { usesTime, choices = {}, stop } = options;
  const { reading, isOutOfOrder } = await surveyHistory(history, options);
  const timeOf = (placedAt: string) => (usesTime ? resolve(readTime(placedAt), reading.forms.dates) : undefined);
  const rows = isOutOfOrder
    ? arrangeRows(history.rows(), ({ fields }) => timeOf(fields.placedAt), stop)
    : history.rows();
  const judge = ({ fields, error, isLeftOut }: OrderRow): JudgedRow => {
    if (error !== undefined) return error;
    if (isLeftOut) return { told: undefined };
    const verdict = judgeRow(fields, choices, reading.forms, history.names.quantity?.[0]);
    if (verdict.is === 'wrong') return verdict.told;
    return verdict.is === 'omitted' ? { told: verdict.told } : parseRow(fields, reading, verdict.is === 'undone');
  };
  return assembleOrders(complete(rows, history), judge, choices);
}

async function surveyHistory(
  history: HistoryFile,
  options: ReadingOptions,
): Promise<{ reading: RowOptions; isOutOfOrder: boolean }> {
  const { forms, currency, usesTime, choices = {}, stop, surveyed } = options;
  const usual = currency === undefined ? usualCurrencies(history) : [currency];
  const fallback = { code: usual[0] ?? DEFAULT_CURRENCY, isAssumed: usual.length !== 1 };
  const columns = new ColumnSurvey(history);
  const survey = await surveyRows(complete(history.rows(), history), {
    forms,
    usual: { dates: history.shop.dates },
    currency: fallback.code,
    usesTime,
    stop,
    each(row) {
      surveyed?.(row.bytes);
      if (!row.isLeftOut && !row.error && judgeRow(row.fields, choices, forms).is === 'sold') columns.add(row);
    },
  });
  const isCurrencyChosen = currency !== undefined;
  const { code, isAssumed } = isCurrencyChosen ? fallback : (survey.currency ?? fallback);
  const facts = { currency: code, isCurrencyChosen, areGuestsChosen: choices.guests !== undefined };
  if (!stop.aborted) for (const note of columns.listNotes(facts)) options.noted?.(note);
  const money = { currency: code, isCurrencyAssumed: isAssumed, signsCount: !isCurrencyChosen };
  const reading = { ...money, forms: survey.forms, usesTime, fractions: choices.fractions };
  return { reading, isOutOfOrder: survey.isOutOfOrder };
}

/** Looks for columns that are read wrongly or not at all. */
class ColumnSurvey {
  readonly #history: HistoryFile;
  readonly #unread: UnreadColumn[];
  readonly #growth = new PriceGrowth();

  constructor(history: HistoryFile) {
    this.#history = history;
    this.#unread = history.unread.map((column) => new UnreadColumn(column, history));
  }

  /**
   * Examines one row.
   * @param row a row that would be placed
   */
  add(row: OrderRow): void {
    this.#growth.add(row);
    for (const column of this.#unread) column.add(row);
  }

  /**
   * Returns the notes about doubtful columns.
   * @throws UserError with all questions that the user must answer first, if there are any
   */
  listNotes(facts: FileFacts): Note[] {
    const remarks = [this.#growth.remark(this.#history), ...this.#unread.map((column) => column.remark(facts))].filter(
      (remark) => remark !== undefined,
    );
    const questions = remarks.filter(({ isQuestion }) => isQuestion);
    if (questions.length > 0) throw new UserError(questions.map(({ text }) => text).join('. Also, '));
    return remarks.map(({ column, text }) => ({ column, text }));
  }
}

function complete(rows: AsyncIterable<OrderRow>, { shop, constants }: HistoryFile): AsyncIterable<OrderRow> {
  return completeRows(rows, { hasSummaries: shop.hasSummaryRows ?? false, constants });
}

/** Returns the possible currencies of amounts that name none: from the price column's name, or else from the shop. */
function usualCurrencies({ names, shop }: HistoryFile): string[] {
  const headed = currenciesOfHeading((names.unitPrice ?? names.lineTotal)?.[0] ?? '');
  return headed.length === 0 && shop.currency ? [shop.currency] : headed;
}
