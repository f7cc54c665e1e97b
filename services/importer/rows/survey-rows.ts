import { UserError } from '@tradewind/cli/index.ts';
import { quote } from '@tradewind/cli/spreadsheets/quote.ts';
import { ColumnReading } from '@tradewind/cli/spreadsheets/values/readings.ts';
import { readTime, type DateOrder } from '@tradewind/cli/spreadsheets/values/times.ts';
import { BloomFilter } from '../bloom-filter.ts';
import { FileCurrency } from './file-currency.ts';
import type { OrderRow } from './identify-rows.ts';
import { FLOAT_ID, type Forms } from './parse-row.ts';
import { readNumbers } from './price-row.ts';

/** The facts that can be learned only from the whole file. */
export interface Survey {
  forms: Forms;
  /** The currency of all amounts that name one, if they agree. */
  currency: FileCurrency['only'];
  /** Whether the rows of an order are not adjacent, or the orders are not in order of time. */
  isOutOfOrder: boolean;
}

interface SurveyOptions {
  /** The formats that the user has specified. */
  forms: Forms;
  /** The shop's usual formats, used if the file itself does not decide. */
  usual: Forms;
  /** The currency of amounts whose row names none. */
  currency: string;
  /** Whether it matters when orders were placed. */
  usesTime: boolean;
  stop: AbortSignal;
  /** Called with each row. */
  each(row: OrderRow): void;
}

const DATE_ORDERS = ['dmy', 'mdy'] as const;

/**
 * Reads a whole file to learn its formats, before anything is placed.
 * @throws UserError if a date or an amount can be read in two ways, and nothing decides which
 */
export async function surveyRows(rows: AsyncIterable<OrderRow>, options: SurveyOptions): Promise<Survey> {
  const { forms, usual, currency, usesTime, stop } = options;
  const numbers = new ColumnReading(['point', 'comma'] as const);
  const times = new TimeSurvey();
  const currencies = new FileCurrency();
  const seen = new BloomFilter();
  const customers = new Set<string>();
  let last: string | undefined;
  let isApart = false;
  for await (const row of chosenRows(rows, options)) {
    customers.add(formOfId(row.fields.customerId));
    if (row.order !== last) {
      isApart = seen.testAndAdd(row.order) || isApart;
      if (usesTime) times.add(row);
    }
    last = row.order;
    for (const number of readNumbers(row, currency)) {
      numbers.add(number.readings, number.text, row.line);
      currencies.add(number.currencies);
    }
  }
  if (stop.aborted) return { forms, currency: undefined, isOutOfOrder: false };
  const decimal =
    forms.decimal ?? decide(numbers, usual.decimal, 'thousands or decimals; say --decimal point or --decimal comma');
  const dates =
    forms.dates ??
    decide(times.forms, usual.dates, 'a date with the day or the month first; say --dates dmy or --dates mdy');
  const hasFloatIds = ['float', 'whole'].every((form) => customers.has(form));
  const isOutOfOrder = isApart || times.runsBack(dates);
  return { forms: { dates, decimal, hasFloatIds }, currency: currencies.only, isOutOfOrder };
}

/**
 * Yields the rows that the user's filters select.
 * @throws UserError if they select none, as after a typo
 */
async function* chosenRows(rows: AsyncIterable<OrderRow>, options: SurveyOptions): AsyncGenerator<OrderRow> {
  let [all, chosen] = [0, 0];
  for await (const row of rows) {
    if (options.stop.aborted) return;
    options.each(row);
    all += 1;
    if (row.isLeftOut) continue;
    chosen += 1;
    yield row;
  }
  if (all > 0 && chosen === 0) throw new UserError('--only and --except leave no row of the file; check their values');
}

function formOfId(id: string): 'float' | 'whole' | 'text' {
  if (FLOAT_ID.test(id)) return 'float';
  return /^\d+$/.test(id) ? 'whole' : 'text';
}

function decide<Way extends string>(
  reading: ColumnReading<Way>,
  usual: Way | undefined,
  canBe: string,
): Way | undefined {
  const decided = reading.decide();
  if (typeof decided !== 'object') return decided;
  if (usual !== undefined) return usual;
  throw new UserError(`line ${decided.line}: ${quote(decided.text)} can be ${canBe}`);
}

/** Detects whether dates have the day or the month first, and whether the rows are out of time order in each case. */
class TimeSurvey {
  readonly forms = new ColumnReading(DATE_ORDERS);
  readonly #last = { dmy: -Infinity, mdy: -Infinity };
  readonly #back = { dmy: false, mdy: false };

  add({ fields: { placedAt }, line, error }: OrderRow): void {
    if (error !== undefined) return;
    const times = readTime(placedAt);
    this.forms.add(times, placedAt, line);
    for (const way of DATE_ORDERS) {
      const at = times[way] ?? this.#last[way];
      this.#back[way] ||= at < this.#last[way];
      this.#last[way] = at;
    }
  }

  runsBack(way: DateOrder = 'dmy'): boolean {
    return this.#back[way];
  }
}
