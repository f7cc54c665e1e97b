import { DEFAULT_CURRENCY } from '../amount.ts';
import { assembleOrders, type JudgedRow, type ManyProducts, type OrderBatch } from './assemble-orders.ts';
import type { HistoryFile } from './history-file.ts';
import { arrangeRows } from './rows/arrange-rows.ts';
import { completeRows } from './rows/complete-rows.ts';
import type { OrderRow } from './rows/identify-rows.ts';
import { judgeRow, type Choices } from './rows/judge-row.ts';
import { parseRow, type Forms, type RowOptions } from './rows/parse-row.ts';
import { surveyRows } from './rows/survey-rows.ts';
import { currenciesOfHeading } from './values/currencies.ts';
import { resolve } from './values/readings.ts';
import { readTime } from './values/times.ts';

export interface ReadingOptions {
  forms: Forms;
  /** Of amounts where nothing in the file tells it. */
  currency?: string | undefined;
  /** Whether it matters when orders were placed. */
  usesTime: boolean;
  choices?: Choices & { manyProducts?: ManyProducts | undefined };
  stop: AbortSignal;
  /** Told how much of the file has been read the first time, in bytes. */
  surveyed?: (bytes: number) => void;
}

/**
 * Reads the orders of a file: first all of it, to learn how its dates and amounts are written, then again, one order at a time.
 * @throws UserError where that cannot be told
 */
export async function readHistory(history: HistoryFile, options: ReadingOptions): Promise<AsyncIterable<OrderBatch>> {
  const { forms, currency, usesTime, choices = {}, stop, surveyed } = options;
  const { shop } = history;
  const usual = currency === undefined ? usualCurrencies(history) : [currency];
  const reading: RowOptions = {
    forms,
    currency: usual[0] ?? DEFAULT_CURRENCY,
    isCurrencyAssumed: usual.length !== 1,
    signsCount: currency === undefined,
    usesTime,
  };
  const survey = await surveyRows(completeRows(tell(history.rows(), surveyed), shop.hasSummaryRows), {
    ...reading,
    usual: { dates: shop.dates },
    stop,
  });
  reading.forms = survey.forms;
  if (currency === undefined && survey.currency)
    Object.assign(reading, { currency: survey.currency.code, isCurrencyAssumed: survey.currency.isAssumed });
  const timeOf = (placedAt: string) => (usesTime ? resolve(readTime(placedAt), survey.forms.dates) : undefined);
  const rows = survey.isOutOfOrder
    ? arrangeRows(history.rows(), ({ fields }) => timeOf(fields.placedAt), stop)
    : history.rows();
  const judge = ({ fields, error }: OrderRow): JudgedRow => {
    if (error !== undefined) return error;
    const verdict = judgeRow(fields, choices, survey.forms);
    if (verdict.is === 'wrong') return verdict.told;
    return verdict.is === 'omitted' ? { told: verdict.told } : parseRow(fields, reading, verdict.is === 'undone');
  };
  return assembleOrders(completeRows(rows, shop.hasSummaryRows), judge, choices.manyProducts);
}

/** What amounts that name no currency can be in: by the heading of the prices, else by the shop. */
function usualCurrencies({ names, shop }: HistoryFile): string[] {
  const headed = currenciesOfHeading((names.unitPrice ?? names.lineTotal)?.[0] ?? '');
  return headed.length === 0 && shop.currency ? [shop.currency] : headed;
}

async function* tell(
  rows: AsyncIterable<OrderRow>,
  surveyed: (bytes: number) => void = () => undefined,
): AsyncGenerator<OrderRow> {
  for await (const row of rows) {
    surveyed(row.bytes);
    yield row;
  }
}
