import type { Fields } from '../columns/fields.ts';
import type { DateOrder } from '../columns/shops.ts';
import { problem, type Problem } from '../problem.ts';
import type { DecimalMark } from '../values/numbers.ts';
import { resolve } from '../values/readings.ts';
import { readTime } from '../values/times.ts';
import { priceRow, type Priced, type PriceOptions } from './price-row.ts';

/** One line of an order, as the file has it. */
export interface Row extends Priced {
  orderId: string;
  customerId: string;
  productId: string;
  productName: string;
  /** The size or colour that makes it a product of its own; blank for none. */
  variant: string;
  /** Epoch milliseconds; 0 where it does not matter. */
  placedAt: number;
  /** Whether the order was cancelled, or this is a return. */
  isUndone: boolean;
}

/** How the texts of a file are to be read; undefined where each tells it by itself. */
export interface Forms {
  dates?: DateOrder | undefined;
  decimal?: DecimalMark | undefined;
  /** The file writes numbers of customers both as `17` and as `17.0`, as data frames do. */
  hasFloatIds?: boolean;
}

export interface RowOptions extends PriceOptions {
  forms: Forms;
  usesTime: boolean;
}

/** A number that a spreadsheet has shortened, such as 1.23457E+11: others look the same. */
const SHORTENED = /^\d(?:[.,]\d+)?E\+\d+$/i;
/** What a cell shows whose formula fails, in any language: `#N/A`, `#REF!`, `#NAME?`. */
const FAILED_FORMULA = /^#(?:N\/A|NV|\p{Lu}[\p{Lu}\d/]*[!?])$/u;
export const FLOAT_ID = /^(\d+)\.0$/;
const IDS = ['orderId', 'productId', 'customerId'] as const;

/** @returns the row, or what is wrong with it first. A guest has no customer id. */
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

/** A return says what went back, with a minus. */
function unsigned(fields: Fields): Fields {
  const [quantity, lineTotal] = [fields.quantity, fields.lineTotal].map((text) => text.replaceAll(/[-−()]/g, ''));
  return { ...fields, quantity: quantity ?? '', lineTotal: lineTotal ?? '' };
}
