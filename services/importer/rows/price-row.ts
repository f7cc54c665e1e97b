import { readCurrency, splitCurrency } from '@tradewind/cli/spreadsheets/values/currencies.ts';
import { readDecimal, readNumber, type DecimalMark } from '@tradewind/cli/spreadsheets/values/numbers.ts';
import { resolve, type Readings } from '@tradewind/cli/spreadsheets/values/readings.ts';
import { quantity as units } from '@tradewind/contracts/ids.ts';
import { formatMoney } from '@tradewind/messages/format-money.ts';
import { minorUnitDigits } from '@tradewind/messages/minor-units.ts';
import type { Money } from '@tradewind/messages/money.ts';
import { formatGroupedMoney } from '@tradewind/contracts/shown-money.ts';
import { DISCOUNTS, type Column, type Fields, type RawRow } from '../columns/fields.ts';
import { problem, type Problem } from '../problem.ts';

/** The quantity, unit price and total of a row. */
export interface Priced {
  quantity: number;
  unitPrice: Money;
  /** The row's total, in minor units. */
  total: number;
  /** Whether the currency is a guess, because neither the file nor the user states it. */
  isCurrencyAssumed: boolean;
}

export interface PriceOptions {
  forms: { decimal?: DecimalMark | undefined };
  /** The currency of amounts whose row names none. */
  currency: string;
  /** Whether the default `currency` is only a guess. */
  isCurrencyAssumed: boolean;
  /** Whether a sign such as `$` beside an amount takes precedence over `currency`. */
  signsCount: boolean;
  /** With `piece`, a quantity such as 7.5 becomes one piece at the total of its line. */
  fractions?: 'piece' | undefined;
}

/** The currency and decimal mark in which one row's amounts are read. */
interface Notation {
  currency: string;
  decimal: DecimalMark | undefined;
}

/**
 * Computes a row's quantity and price after its discount.
 * @returns them, or the first problem.
 */
export function priceRow(fields: Fields, options: PriceOptions): Priced | Problem {
  const count = readQuantity(fields.quantity, options);
  if (typeof count !== 'number') return count;
  const column = priceColumn(fields);
  const signs = splitCurrency(fields[column]).currencies;
  const currency = findCurrency(fields, signs, options);
  if (typeof currency !== 'string') return currency;
  const notation = { currency, decimal: options.forms.decimal };
  const amount = readPrice(column, fields[column], notation);
  if (typeof amount !== 'number') return amount;
  const gross = column === 'unitPrice' ? Math.round(amount * count) : amount;
  const net = takeDiscountOff(gross, fields, notation);
  if (typeof net !== 'number') return net;
  const total = compareWithLineTotal({ gross, net, count }, fields, notation);
  if (typeof total !== 'number') return total;
  const quantity = Number.isInteger(count) ? count : 1;
  const isCurrencyAssumed = options.isCurrencyAssumed && !namesCurrency(fields, signs);
  return { quantity, unitPrice: { amount: Math.round(net / quantity), currency }, total, isCurrencyAssumed };
}

function priceColumn({ unitPrice, lineTotal }: Fields): Column {
  return unitPrice === '' && lineTotal !== '' ? 'lineTotal' : 'unitPrice';
}

function readQuantity(text: string, { forms, fractions }: PriceOptions): number | Problem {
  const count = resolve(readDecimal(text), forms.decimal) ?? 0;
  if (count > 0 && !Number.isInteger(count))
    return fractions
      ? count
      : problem('quantity {} is not a whole number; --fractions piece places the line as one piece at its total', text);
  return units.safeParse(count).success ? count : problem('quantity {} is not a whole number from 1 to 10,000', text);
}

function readPrice(column: Column, text: string, { currency, decimal }: Notation): number | Problem {
  if (text === '') return problem(`${column} is blank`);
  const amount = resolve(readAmount(text, currency), decimal);
  if (amount !== undefined && amount < 0)
    return problem(
      `${column} {} is below 0; take a discount off the prices, and delete its row; --except NAME=VALUE leaves out fees and payouts`,
      text,
    );
  if (amount !== undefined) return amount;
  const example = formatMoney({ amount: 125_000, currency }).slice(4);
  return problem(`${column} {} is not an amount in ${currency} such as ${example}`, text);
}

/**
 * Subtracts a row's discount, which shops write with or without a minus. A percent sign counts in any discount column.
 */
function takeDiscountOff(gross: number, fields: Fields, { currency, decimal }: Notation): number | Problem {
  let net = gross;
  for (const column of DISCOUNTS.filter((each) => fields[each] !== '')) {
    const text = fields[column];
    const whole = text.includes('%') || column === 'discountPercent' ? 100 : 1;
    const isAmount = column === 'discount' && whole === 1;
    const value = resolve(isAmount ? readAmount(text, currency) : readDecimal(text.replace('%', '')), decimal);
    if (value === undefined) return problem(`${column} {} is not a number`, text);
    net -= Math.round(Math.abs(isAmount ? value : (gross * value) / whole));
    if (net < 0) return problem(`${column} {} is more than the line costs`, text);
  }
  return net;
}

/**
 * Checks the computed total against the file's line total, which may be before or after the discount, and whose price
 * may be rounded.
 * @returns the total.
 */
function compareWithLineTotal(
  { gross, net, count }: { gross: number; net: number; count: number },
  { lineTotal }: Fields,
  { currency, decimal }: Notation,
): number | Problem {
  const stated = lineTotal === '' ? undefined : resolve(readAmount(lineTotal, currency), decimal);
  if (stated === undefined || stated === gross) return net;
  const isNear = (amount: number) => Math.abs(stated - amount) <= Math.ceil(count / 2);
  if (isNear(net)) return stated;
  if (isNear(gross)) return net;
  return problem(
    'lineTotal {} is not price × quantity, []; --column unitPrice= takes the line totals, --column lineTotal= the prices',
    lineTotal,
    formatGroupedMoney({ amount: net, currency }),
  );
}

function namesCurrency(fields: Fields, signs: string[]): boolean {
  return fields.currency !== '' || signs.length === 1;
}

/** Finds a row's currency: its currency column first, then a sign beside its amount, then the file's default. */
function findCurrency(fields: Fields, signs: string[], { currency, signsCount }: PriceOptions): string | Problem {
  const named = readCurrency(fields.currency);
  if (fields.currency !== '' && named === undefined)
    return problem('currency {} is not an ISO 4217 code such as EUR', fields.currency);
  const expected = named ?? (signsCount ? signs[0] : undefined) ?? currency;
  const cure = named === undefined ? 'leave --currency out' : 'put the currency column right';
  return signs.length === 0 || signs.includes(expected)
    ? expected
    : problem(`an amount is in ${signs[0]} where ${expected} is expected; ${cure}`);
}

function readAmount(text: string, currency: string): Readings<DecimalMark, number> {
  return readNumber(splitCurrency(text).figures, minorUnitDigits(currency));
}

/** A number in a row, with its value under each decimal mark. */
interface RawNumber {
  text: string;
  readings: Readings<DecimalMark, number>;
  /** The currencies that the amount can be in, if it has a sign or code. */
  currencies: string[];
}

/** Returns the numbers of a row; none if the row has an error. */
export function readNumbers({ fields, error }: RawRow, currency: string): RawNumber[] {
  if (error !== undefined) return [];
  const named = readCurrency(fields.currency);
  const columns = (['quantity', 'unitPrice', 'lineTotal', 'discount'] as const).filter((each) => fields[each] !== '');
  return columns.map((column) => {
    const text = fields[column];
    if (column === 'quantity') return { text, readings: readDecimal(text), currencies: [] };
    const currencies = named === undefined ? splitCurrency(text).currencies : [named];
    return { text, readings: readAmount(text, currencies[0] ?? currency), currencies };
  });
}
