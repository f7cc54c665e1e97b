import type { DecimalMark } from '@tradewind/cli/spreadsheets/values/numbers.ts';
import { resolve } from '@tradewind/cli/spreadsheets/values/readings.ts';
import { readTime, type DateOrder } from '@tradewind/cli/spreadsheets/values/times.ts';
import type { Fields } from '../columns/fields.ts';
import { problem, type Problem } from '../problem.ts';
import { priceRow, type Priced, type PriceOptions } from './price-row.ts';

/** One line of an order, as the file has it. */
export interface Row extends Priced {
  orderId: string;
  customerId: string;
  productId: string;
  productName: string;
  /** The size or colour that makes this a product of its own; blank for none. */
  variant: string;
  /** When the order was placed, in epoch milliseconds; 0 if the replay does not use times. */
  placedAt: number;
  /** Whether the order was cancelled, or this is a return. */
  isUndone: boolean;
}

/** The date and number formats of a file. A format is undefined if each value is unambiguous by itself. */
export interface Forms {
  dates?: DateOrder | undefined;
  decimal?: DecimalMark | undefined;
  /** Whether the file writes customer numbers both as `17` and as `17.0`, as data frames do. */
  hasFloatIds?: boolean;
}

export interface RowOptions extends PriceOptions {
  forms: Forms;
  usesTime: boolean;
}

/** Matches a number that a spreadsheet has shortened, such as 1.23457E+11, so that different ids look the same. */
const SHORTENED = /^\d(?:[.,]\d+)?E\+\d+$/i;
/** Matches the text of a cell whose formula failed, in any language: `#N/A`, `#REF!`, `#NAME?`. */
const FAILED_FORMULA = /^#(?:N\/A|NV|\p{Lu}[\p{Lu}\d/]*[!?])$/u;
export const FLOAT_ID = /^(\d+)\.0$/;
const IDS = ['orderId', 'productId', 'customerId'] as const;

/**
 * Parses a row's fields. A guest has no customer id.
 * @returns the row, or its first problem.
 */
export function parseRow(fields: Fields, options: RowOptions, isUndone = false): Row | Problem {
  const { orderId, productId, variant, placedAt } = fields;
  const wrong = checkIds(fields);
  if (wrong) return wrong;
  const at = options.usesTime ? resolve(readTime(placedAt), options.forms.dates) : 0;
  if (at === undefined)
    return problem('placedAt {} is not a time such as 2026-05-01T10:00:00Z; --speed max needs none', placedAt);
  const priced = priceRow(isUndone ? unsigned(fields) : fields, options);
  if ('cause' in priced) return priced;
  const customerId = options.forms.hasFloatIds ? fields.customerId.replace(FLOAT_ID, '$1') : fields.customerId;
  const productName = fields.productName || productId;
  return { orderId, customerId, productId, productName, variant, placedAt: at, isUndone, ...priced };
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

/** Removes the minus from the quantity and total of a return. */
function unsigned(fields: Fields): Fields {
  const [quantity, lineTotal] = [fields.quantity, fields.lineTotal].map((text) => text.replaceAll(/[-−()]/g, ''));
  return { ...fields, quantity: quantity ?? '', lineTotal: lineTotal ?? '' };
}
