import { quantity as units } from '@tradewind/contracts/ids.ts';
import { formatMoney } from '@tradewind/messages/format-money.ts';
import { minorUnitDigits } from '@tradewind/messages/minor-units.ts';
import { MAX_AMOUNT, type Money } from '@tradewind/messages/money.ts';
import type { Column, Fields, RawRow } from '../columns/fields.ts';
import type { DateOrder } from '../columns/shops.ts';
import { problem, type Problem } from '../problem.ts';
import { readCurrency, splitCurrency } from '../values/currencies.ts';
import { readNumber, type DecimalMark } from '../values/numbers.ts';
import { resolve, type Readings } from '../values/readings.ts';
import { readTime } from '../values/times.ts';

/** One line of an order, as the file has it. */
export interface Row {
  orderId: string;
  customerId: string;
  productId: string;
  productName: string;
  /** Epoch milliseconds; 0 where it does not matter. */
  placedAt: number;
  quantity: number;
  unitPrice: Money;
  /** In minor units. */
  total: number;
  /** Whether the order was cancelled, or this is a return. */
  isUndone: boolean;
  /** Whether neither the file nor the user says for certain which currency it is. */
  isCurrencyAssumed: boolean;
}

/** How the texts of a file are to be read; undefined where each tells it by itself. */
export interface Forms {
  dates?: DateOrder | undefined;
  decimal?: DecimalMark | undefined;
}

export interface RowOptions {
  forms: Forms;
  /** Of amounts whose row names none. */
  currency: string;
  /** Whether nobody has said that it is this one. */
  isCurrencyAssumed: boolean;
  /** Whether a sign such as `$` beside an amount counts more than `currency`. */
  signsCount: boolean;
  usesTime: boolean;
}

/** A number that a spreadsheet has shortened, such as 1.23457E+11: others look the same. */
const SHORTENED = /^\d(?:[.,]\d+)?E\+\d+$/i;
/** What a cell shows whose formula fails, in any language: `#N/A`, `#REF!`, `#NAME?`. */
const FAILED_FORMULA = /^#(?:N\/A|NV|\p{Lu}[\p{Lu}\d/]*[!?])$/u;
const IDS = ['orderId', 'productId', 'customerId'] as const;

/** @returns the row, or what is wrong with it first. A guest has no customer id. */
export function parseRow(fields: Fields, options: RowOptions, isUndone = false): Row | Problem {
  const { orderId, customerId, productId, productName, placedAt } = fields;
  const wrong = checkIds(fields);
  if (wrong) return wrong;
  const at = options.usesTime ? resolve(readTime(placedAt), options.forms.dates) : 0;
  if (at === undefined)
    return problem('placedAt {} is not a time such as 2026-05-01T10:00:00Z; --speed max needs none', placedAt);
  const priced = parsePrice(isUndone ? unsigned(fields) : fields, options);
  return 'cause' in priced
    ? priced
    : { orderId, customerId, productId, productName: productName || productId, placedAt: at, isUndone, ...priced };
}

function checkIds(fields: Fields): Problem | undefined {
  for (const column of IDS) {
    if (fields[column] === '' && column !== 'customerId') return problem(`${column} is blank`);
    if (FAILED_FORMULA.test(fields[column]))
      return problem(`${column} {} is a formula that failed; put it right in the spreadsheet`, fields[column]);
    if (SHORTENED.test(fields[column]))
      return problem(
        `${column} {} was shortened by a spreadsheet, so that others look the same; export the file again`,
        fields[column],
      );
  }
  return undefined;
}

/** A return says what went back, with a minus. */
function unsigned(fields: Fields): Fields {
  const [quantity, lineTotal] = [fields.quantity, fields.lineTotal].map((text) => text.replace('-', ''));
  return { ...fields, quantity: quantity ?? '', lineTotal: lineTotal ?? '' };
}

type Priced = Pick<Row, 'quantity' | 'unitPrice' | 'total' | 'isCurrencyAssumed'>;

function parsePrice(fields: Fields, options: RowOptions): Priced | Problem {
  const { decimal } = options.forms;
  const quantity = resolve(readNumber(fields.quantity, 0), decimal);
  if (quantity === undefined || !units.safeParse(quantity).success)
    return problem('quantity {} is not a whole number from 1 to 10,000', fields.quantity);
  const column = fields.unitPrice === '' && fields.lineTotal !== '' ? 'lineTotal' : 'unitPrice';
  const signs = splitCurrency(fields[column]).currencies;
  const currency = findCurrency(fields, signs, options);
  if (typeof currency !== 'string') return currency;
  const amount = resolve(readAmount(fields[column], currency), decimal);
  if (!isPrice(amount)) return describeAmount(column, fields[column], { amount: amount ?? 0, currency });
  const isCurrencyAssumed = options.isCurrencyAssumed && !namesCurrency(fields, signs);
  return column === 'unitPrice'
    ? { quantity, unitPrice: { amount, currency }, total: quantity * amount, isCurrencyAssumed }
    : { quantity, unitPrice: { amount: Math.round(amount / quantity), currency }, total: amount, isCurrencyAssumed };
}

function namesCurrency(fields: Fields, signs: string[]): boolean {
  return fields.currency !== '' || signs.length === 1;
}

function isPrice(amount: number | undefined): amount is number {
  return amount !== undefined && amount >= 0 && amount <= MAX_AMOUNT;
}

/** Why an amount is no price. */
function describeAmount(column: Column, text: string, { amount, currency }: Money): Problem {
  if (text === '') return problem(`${column} is blank`);
  if (amount < 0) return problem(`${column} {} is below 0; take a discount off the prices, and delete its row`, text);
  const example = formatMoney({ amount: 125_000, currency }).slice(4);
  return problem(`${column} {} is not an amount in ${currency} such as ${example}`, text);
}

/** The currency that a row names counts; then a sign beside its amount, then what holds for the file. */
function findCurrency(fields: Fields, signs: string[], { currency, signsCount }: RowOptions): string | Problem {
  const named = readCurrency(fields.currency);
  if (fields.currency !== '' && named === undefined)
    return problem('currency {} is no ISO 4217 code such as EUR', fields.currency);
  const expected = named ?? (signsCount ? signs[0] : undefined) ?? currency;
  const cure = named === undefined ? 'leave --currency out' : 'put the currency column right';
  return signs.length === 0 || signs.includes(expected)
    ? expected
    : problem(`an amount is in ${signs[0]} where ${expected} is expected; ${cure}`);
}

function readAmount(text: string, currency: string): Readings<DecimalMark, number> {
  return readNumber(splitCurrency(text).figures, minorUnitDigits(currency));
}

/** A number of a row, with each way to read it. */
interface RawNumber {
  text: string;
  readings: Readings<DecimalMark, number>;
  /** That it can be in, where it says so. */
  currencies: string[];
}

/** The numbers of a row; none of one that is in error. */
export function readNumbers({ fields, error }: RawRow, currency: string): RawNumber[] {
  if (error !== undefined) return [];
  const named = readCurrency(fields.currency);
  return (['quantity', 'unitPrice', 'lineTotal'] as const).map((column) => {
    const text = fields[column];
    if (column === 'quantity' || text === '') return { text, readings: readNumber(text, 0), currencies: [] };
    const currencies = named === undefined ? splitCurrency(text).currencies : [named];
    return { text, readings: readAmount(text, currencies[0] ?? currency), currencies };
  });
}
