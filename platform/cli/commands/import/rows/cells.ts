import { losesDigits, parseExactJson } from '@tradewind/messages/large-integers.ts';
import { minorUnitDigits } from '@tradewind/messages/minor-units.ts';
import type { Money } from '@tradewind/messages/money.ts';
import { quote } from '../../../spreadsheets/quote.ts';
import { splitCurrency } from '../../../spreadsheets/values/currencies.ts';
import { readExact } from '../../../spreadsheets/values/numbers.ts';
import { resolve, type Readings } from '../../../spreadsheets/values/readings.ts';
import { readTime } from '../../../spreadsheets/values/times.ts';
import type { Zone } from '../../../spreadsheets/values/zones.ts';
import type { Field } from '../route/fields.ts';
import { readExportedCell, type WrittenCell } from './exported.ts';
import { UnreadableRow } from './row.ts';

/** A cell that is not empty, with all that is needed to read it. */
export interface Cell extends WrittenCell {
  /** The decimal mark of the column, or its order of day and month. */
  way?: string | undefined;
  zone?: Zone | undefined;
  /** The currency that the row gives for an amount of money. */
  currency?: string | undefined;
}

const TRUE = /^(true|t|yes|y|1|wahr|ja|vrai|oui|verdadero|s[ií]|vero|waar|verdadeiro|sim)$/i;
const FALSE = /^(false|f|no|n|0|falsch|nein|faux|non|falso|onwaar|nee|não)$/i;
const FAILED_FORMULA = /^#(N\/A|NAME\?|(REF|VALUE|NUM|NULL|DIV\/0|SPILL)!)$/;
/** Matches what a spreadsheet leaves of a long number, such as a barcode: `4.00638E+12`. */
const SHORTENED = /^\d[.,]\d+E\+[1-9]\d$/;
const WITH_OFFSET = /:\d\d[^+-]*(?:(?<![a-z])(?:z|utc|gmt)|[+-]\d{1,2}(?::?\d\d)?\)?)$/i;
/** Matches a time that ends in the abbreviation of a zone. One abbreviation, such as CST, can stand for several zones. */
const WITH_ZONE_NAME = /:\d\d.*(?<![a-z.])(?![ap]m$|uhr$)[a-z]{2,5}$/i;
/** Matches a date with its century. A count of days or seconds is not read, since its unit and origin are unknown. */
const WITH_CENTURY = /^\d{8}$|^[^:]*(?<!\d)\d{4}(?!\d)/;

const READERS: Record<Field['kind'], (cell: Cell) => unknown> = {
  text: readText,
  number: readQuantity,
  integer: readInteger,
  'minor-units': (cell) =>
    /^\d+$/.test(cell.text)
      ? Number(cell.text)
      : refuse(
          cell,
          `is not in minor units, such as 1250 for 12.50; for decimals, name the column ${cell.field.path.slice(0, -1).join('.')}`,
        ),
  money: readMoney,
  boolean: (cell) =>
    TRUE.test(cell.text) || (FALSE.test(cell.text) ? false : refuse(cell, 'is neither true nor false')),
  date: readDay,
  'date-time': readMoment,
  json: (cell) => readJson(cell, () => refuse(cell, 'is not JSON, which a list or an object must be')),
  any: (cell) => readJson(cell, () => cell.text),
};

/** Reads a cell as the type of its field. @throws UnreadableRow */
export function readCell(cell: Cell): unknown {
  const exported = readExportedCell(cell);
  if (exported !== undefined) return exported;
  const { field, text } = cell;
  if (FAILED_FORMULA.test(text)) refuse(cell, 'is the error of a formula');
  if (text === '#UNCALCULATED!') refuse(cell, 'is a formula without a result; open the workbook, and save it again');
  if (field.kind !== 'number' && SHORTENED.test(text))
    refuse(cell, 'has lost digits in a spreadsheet; format the column as text');
  return READERS[field.kind](field.kind === 'text' ? cell : { ...cell, text: text.trim() });
}

/** Returns the value of a number under each decimal mark, or that of a date under each order of day and month. */
export function readingsOf({ field: { kind }, text }: Cell): Readings<string, number> {
  if (kind === 'date' || kind === 'date-time')
    return WITH_CENTURY.test(text) && !/^\d+\.\d+$/.test(text) ? readTime(text) : {};
  return readExact(kind === 'money' ? splitCurrency(text).figures : text);
}

/** Whether a cell has a time that does not say how far from UTC it is. */
export function needsZone({ field, text }: Cell): boolean {
  return field.kind === 'date-time' && !WITH_OFFSET.test(text);
}

function readText({ field, text }: Cell): unknown {
  const choices = field.schema.enum?.filter((each) => String(each).toLowerCase() === text.toLowerCase());
  // Saving a file on another system changes its line ends, which must not make its rows new ones.
  return choices?.length === 1 ? choices[0] : text.replaceAll(/\r\n?/g, '\n');
}

function readQuantity(cell: Cell): number {
  const value =
    resolve(readingsOf(cell), cell.way) ??
    refuse(cell, `is not a number${cell.way ? ` with a decimal ${cell.way}` : ''}`);
  const isRounded = Math.abs(value) > Number.MAX_SAFE_INTEGER && losesDigits(cell.text.replaceAll(/[^\dEe]/g, ''));
  return isRounded ? refuse(cell, 'is not a whole number of up to 15 digits') : value;
}

function readInteger(cell: Cell): number {
  const value = readQuantity(cell);
  return Number.isSafeInteger(value) ? value : refuse(cell, 'is not a whole number of up to 15 digits');
}

function readMoney(cell: Cell): unknown {
  if (cell.text.startsWith('{')) return READERS.json(cell);
  const value = readQuantity(cell);
  const currency = chooseCurrency(cell);
  const scale = 10 ** minorUnitDigits(currency);
  const amount = Math.round(value * scale);
  return amount / scale === value
    ? ({ amount, currency } satisfies Money)
    : refuse(cell, `has more decimals than ${currency} has`);
}

function chooseCurrency(cell: Cell): string {
  const { currencies } = splitCurrency(cell.text);
  const currency = cell.currency ?? (currencies.length === 1 ? currencies[0] : undefined);
  if (currency === undefined)
    refuse(cell, `does not say which currency it is in; give --set ${cell.field.name}.currency=CODE`);
  return currencies.length === 0 || currencies.includes(currency) ? currency : refuse(cell, `is not in ${currency}`);
}

function readDate(cell: Cell): number {
  return (
    resolve(readingsOf(cell), cell.way) ?? refuse(cell, 'is not a date with a year of four digits, such as 2026-01-31')
  );
}

function readDay(cell: Cell): string | undefined {
  const [day, time] = new Date(readDate(cell)).toISOString().split('T');
  return time === '00:00:00.000Z' ? day : refuse(cell, 'has a time of day, and the field takes only a day');
}

function readMoment(cell: Cell): string {
  const at = needsZone(cell) ? inZone(cell) : readDate(cell);
  const exact = new Date(at).toISOString();
  // The schema may ask for a certain precision, or for UTC. A text that fits it is sent as it is.
  const pattern = new RegExp(cell.field.schema.pattern ?? '^[\\d-]{10}T[\\d:.]{8,}Z$');
  const forms = [cell.text, exact.replace('.000Z', 'Z'), exact.replace(':00.000Z', 'Z')];
  return forms.find((form) => pattern.test(form)) ?? exact;
}

function inZone(cell: Cell): number {
  const shown = readDate(cell);
  if (WITH_ZONE_NAME.test(cell.text)) refuse(cell, 'abbreviates its time zone; write an offset, such as +01:00');
  const [at, second] = cell.zone?.(shown) ?? refuse(cell, 'has no time zone; give --zone');
  return at !== undefined && second === undefined
    ? at
    : refuse(cell, 'falls into a change of the clocks; add its offset, such as +01:00');
}

function readJson({ text }: Cell, otherwise: () => unknown): unknown {
  try {
    return parseExactJson(text);
  } catch {
    return otherwise();
  }
}

function refuse({ field, text }: Cell, why: string): never {
  throw new UnreadableRow(`${field.name}: ${quote(text)} ${why}`);
}
