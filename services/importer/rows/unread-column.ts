import { flag, listNames, quote } from '@tradewind/cli/spreadsheets/quote.ts';
import { readCurrency, splitCurrency } from '@tradewind/cli/spreadsheets/values/currencies.ts';
import { readDecimal } from '@tradewind/cli/spreadsheets/values/numbers.ts';
import { DISCOUNTS, type Column } from '../columns/fields.ts';
import { likelyRole, normalizeName, type Role } from '../columns/likely-column.ts';
import { ANY_SHOP } from '../columns/shops.ts';
import type { HistoryFile } from '../history-file.ts';
import { readStatus, saysYes } from '../values/statuses.ts';
import type { OrderRow } from './identify-rows.ts';

/**
 * A remark to the user about a column. An imported order cannot be undone, so a remark that is a question stops the
 * import before it begins.
 */
export interface Remark {
  column: string;
  text: string;
  isQuestion: boolean;
}

/** The facts that are known once the whole file has been read. */
export interface FileFacts {
  /** The currency of amounts that name none. */
  currency: string;
  isCurrencyChosen: boolean;
  areGuestsChosen: boolean;
}

/** A column with more distinct values than this is not one of statuses, currencies or kinds. */
const MOST_VALUES = 20;
const OF_WHOLE_ORDER = /order|invoice|total|shipping|cart|basket/;
const NOT_IMPORTED = 'the discount of a whole order is not imported';
const REDUCED_PRICE = /discounted|afterdiscount|setelahdiskon/;

/** Watches a column that is not read, on the rows that would be placed, for signs that it would change the result. */
export class UnreadColumn {
  readonly #name: string;
  readonly #place: number;
  readonly #file: HistoryFile;
  readonly #role: Role | undefined;
  /** The column's first distinct values, each with its first line. */
  readonly #values = new Map<string, number>();
  /** The first cell that disagrees with how its row is read. */
  #sign: { cell: string; line: number; isLess?: boolean } | undefined;

  constructor({ name, place }: HistoryFile['unread'][number], file: HistoryFile) {
    this.#name = name;
    this.#place = place;
    this.#file = file;
    this.#role = likelyRole(name);
  }

  add(row: OrderRow): void {
    const cell = row.cells[this.#place] ?? '';
    if (cell === '' || (this.#role === 'currency' && hasCertainCurrency(row))) return;
    if (this.#values.size <= MOST_VALUES && !this.#values.has(cell)) this.#values.set(cell, row.line);
    if (this.#role === 'lineTotal') this.#compareTotal(cell, row);
    else if (!this.#sign && this.#changesRow(cell)) this.#sign = { cell, line: row.line };
  }

  #changesRow(cell: string): boolean {
    if (this.#role === 'cancelledAt') return /[\p{L}\p{N}]/u.test(cell) && saysYes(cell);
    return this.#role === 'discount' && Boolean(readRoughly(cell.replace('%', '')));
  }

  /**
   * Compares a total in an unread column with the row's price times quantity. A greater total may be the whole order's,
   * or include taxes; a smaller one means that the price is not what was paid.
   */
  #compareTotal(cell: string, { fields, line }: OrderRow): void {
    if (this.#sign?.isLess || this.#file.from !== ANY_SHOP || fields.lineTotal !== '') return;
    const [total, price, count] = [readFigures(cell), readFigures(fields.unitPrice), readFigures(fields.quantity)];
    const gaps = (['point', 'comma'] as const)
      .map((way) => ((total[way] ?? NaN) - (price[way] ?? NaN) * (count[way] ?? NaN)) / Math.max(count[way] ?? 1, 1))
      .filter((gap) => !Number.isNaN(gap));
    if (gaps.length === 0 || gaps.some((gap) => Math.abs(gap) < 0.01)) return;
    const isLess = gaps.every((gap) => gap < 0) && DISCOUNTS.every((column) => fields[column] === '');
    if (isLess || !this.#sign) this.#sign = { cell, line, isLess };
  }

  /**
   * Returns the remark about this column.
   * @returns undefined if the column would not change the import, or the user has said not to read such a column.
   */
  remark(facts: FileFacts): Remark | undefined {
    const role = this.#role ?? roleOfValues([...this.#values.keys()]);
    if (role === undefined || this.#values.size === 0 || this.#file.own[role as Column] === '') return undefined;
    const remarks: Partial<Record<Role, () => Remark | undefined>> = {
      discount: () => this.#onDiscount(),
      lineTotal: () => this.#onLineTotal(),
      status: () => this.#onStatus(),
      currency: () => this.#onCurrency(facts),
      customerId: () => this.#onCustomer(facts),
      cancelledAt: () => this.#onCancellation(),
      variant: () => this.#onVariant(),
      kind: () => this.#onKind(),
    };
    return remarks[role]?.();
  }

  #onDiscount(): Remark | undefined {
    const hasNetTotals = this.#file.from !== ANY_SHOP && !this.#file.names.unitPrice;
    if (!this.#sign || hasNetTotals) return undefined;
    return REDUCED_PRICE.test(normalizeName(this.#name))
      ? this.#say(this.#at(this.#sign), `${flag('--column', 'unitPrice', this.#name)} reads it as the price of a piece`)
      : this.#offerDiscount(this.#at(this.#sign), this.#sign.cell);
  }

  #offerDiscount(fact: string, cell: string): Remark {
    const { names, from } = this.#file;
    const isAnotherRead = DISCOUNTS.some((each) => names[each]);
    const isOfLine = from === ANY_SHOP && !OF_WHOLE_ORDER.test(normalizeName(this.#name));
    if (!isOfLine && isAnotherRead) return this.#say(fact, NOT_IMPORTED);
    const [column, reading] = guessDiscount(this.#name, cell);
    const isQuestion = isOfLine && names.unitPrice !== undefined && !isAnotherRead;
    const cure = `${flag('--column', column, this.#name)} takes it off each line ${reading}, --column discount= ignores it`;
    const advice = isOfLine ? cure : `${NOT_IMPORTED}; if it is that of the line, ${cure}`;
    return this.#say(fact, advice, isQuestion);
  }

  #onLineTotal(): Remark | undefined {
    if (!this.#sign) return undefined;
    const cure = `${flag('--column', 'lineTotal', this.#name)} --column unitPrice= takes it for the total of the line, --column lineTotal= ignores it`;
    return this.#say(`${this.#at(this.#sign)}, which is not price × quantity`, cure, this.#sign.isLess);
  }

  #onStatus(): Remark | undefined {
    const values = [...this.#values].map(([cell, line]) => ({ cell, line, meaning: readStatus(cell) }));
    const against = values.find(({ meaning }) => meaning === 'cancelled');
    if (this.#file.names.status)
      return (
        against && this.#say(this.#at(against), `${flag('--except', this.#name, against.cell)} leaves such rows out`)
      );
    const doubted = against ?? values.find(({ meaning }) => meaning === undefined);
    return doubted && this.#say(this.#at(doubted), this.#cure('status', 'as the status'), against !== undefined);
  }

  #onCurrency({ currency, isCurrencyChosen }: FileFacts): Remark | undefined {
    if (this.#file.names.currency || this.#file.constants.currency) return undefined;
    const [cell, line = 0] = [...this.#values].find(([each]) => (readCurrency(each) ?? currency) !== currency) ?? [];
    if (cell === undefined) return undefined;
    const fact = `${this.#at({ cell, line })}, while amounts are taken for ${currency}`;
    return this.#say(fact, this.#cure('currency', 'as their currency'), !isCurrencyChosen && this.#role !== undefined);
  }

  #onCustomer({ areGuestsChosen }: FileFacts): Remark | undefined {
    const { names, constants, from } = this.#file;
    if (names.customerId || constants.customerId) return undefined;
    const cure = `${flag('--column', 'customerId', this.#name)} reads it, --column customerId= places the orders of guests`;
    return this.#say('may name the customers', cure, from === ANY_SHOP && !areGuestsChosen);
  }

  #onCancellation(): Remark | undefined {
    const cure = `${flag('--column', 'cancelledAt', this.#name)} takes such rows for cancelled`;
    return this.#sign && this.#say(this.#at(this.#sign), cure);
  }

  #onVariant(): Remark | undefined {
    if (this.#values.size < 2 || this.#file.names.variant) return undefined;
    return this.#say(this.#has(), `${flag('--column', 'variant', this.#name)} makes each a product of its own`);
  }

  #onKind(): Remark | undefined {
    const values = [...this.#values.keys()];
    if (values.length < 2 || values.length > MOST_VALUES) return undefined;
    const sale = values.find((value) => /^(?:order|sale|payment|charge|item|product)s?$/i.test(value)) ?? 'VALUE';
    return this.#say(this.#has(), `${flag('--only', this.#name, sale)} reads only the rows of one kind`);
  }

  #at({ cell, line }: { cell: string; line: number }): string {
    return `has ${quote(cell)} on line ${line}`;
  }

  #has(): string {
    return `has ${listNames([...this.#values.keys()])}`;
  }

  #cure(column: Column, reading: string): string {
    return `${flag('--column', column, this.#name)} reads it ${reading}, --column ${column}= ignores it`;
  }

  #say(fact: string, cure: string, isQuestion = false): Remark {
    return { column: this.#name, text: `column ${quote(this.#name)} is not read, and ${fact}; ${cure}`, isQuestion };
  }
}

/** Recognises a column of statuses or currencies by its values, if its name says nothing. */
function roleOfValues(values: string[]): Role | undefined {
  if (values.length > MOST_VALUES) return undefined;
  if (values.every((value) => readCurrency(value) === value)) return 'currency';
  const meanings = values.map((value) => readStatus(value));
  const areWords = meanings.includes('sold') || values.every((value, at) => meanings[at] && !value.includes(' '));
  return areWords && meanings.includes('cancelled') ? 'status' : undefined;
}

function guessDiscount(name: string, cell: string): [Column, string] {
  const as = {
    discount: 'as an amount (discountPercent=NAME as a percentage)',
    discountRate: 'as a fraction of 1 (discount=NAME as an amount)',
    discountPercent: 'as a percentage',
  };
  const isFraction = Math.abs(readRoughly(cell) ?? 1) < 1;
  const isPercent = /%|percent|pct|prozent/i.test(name + cell);
  // A spreadsheet stores 15% as 0.15.
  if (isPercent && isFraction) return ['discountRate', 'as a fraction of 1 (discountPercent=NAME as a percentage)'];
  const isRate = isFraction && !/amount|betrag|montant|importe/i.test(name);
  const column = isPercent ? 'discountPercent' : isRate ? 'discountRate' : 'discount';
  return [column, as[column]];
}

function hasCertainCurrency({ fields }: OrderRow): boolean {
  return splitCurrency(fields.unitPrice || fields.lineTotal).currencies.length === 1;
}

function readFigures(text: string) {
  return readDecimal(splitCurrency(text).figures);
}

/** Reads a number before the decimal mark of its file is known. */
export function readRoughly(text: string): number | undefined {
  const { point, comma } = readFigures(text);
  return point ?? comma;
}
