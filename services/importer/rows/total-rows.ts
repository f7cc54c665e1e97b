import { readNumber } from '@tradewind/cli/spreadsheets/values/numbers.ts';
import type { RawRow } from '../columns/fields.ts';

/** The words for a total, in the languages of common spreadsheets. */
const WORDS = `(?:${[
  '(?:(?:grand|sub|order|invoice|net|gross|overall|sales|sous|montant|importe|valor)[ -]?)?totals?',
  'total (?:amount|sales|result|general|général|geral)',
  '(?:gesamt|zwischen|end|rechnungs)(?:summe|betrag|ergebnis)',
  '(?:sub|eind)?totaal|(?:sub)?totale|totale complessivo',
  'sum|summe|gesamt|insgesamt|somme|suma|soma|razem|итого|всего|[合总小]计|[合総小]計|총계|합계',
].join('|')})`;
const NAMED = new RegExp(String.raw`^${WORDS}\s*:?$`, 'iu');
/** Matches a text that begins like a total, such as `Total March`, which may also be a product's name. */
const BEGINS_SO = new RegExp(String.raw`^${WORDS}(?!\p{L})`, 'iu');

/**
 * Tells rows of totals from order rows that lack a product. A row without a clear label such as `Total` counts as a
 * total if its quantity is the sum of the rows above it.
 */
export class TotalRows {
  #pieces = 0;
  #piecesSinceTotal = 0;

  /**
   * Whether a row is a total.
   * @param row the next row of the file
   */
  has(row: RawRow): boolean {
    const pieces = readNumber(row.fields.quantity, 0).point ?? 0;
    if (this.#isTotal(row, pieces)) {
      this.#piecesSinceTotal = 0;
      return true;
    }
    this.#pieces += pieces;
    this.#piecesSinceTotal += pieces;
    return false;
  }

  #isTotal({ fields, error }: RawRow, pieces: number): boolean {
    const { orderId, productId, customerId, placedAt, quantity, unitPrice } = fields;
    const said = [orderId, productId, customerId, placedAt].filter((text) => text !== '');
    if (error !== undefined || !said.every((text) => BEGINS_SO.test(text))) return false;
    const mayBeSold = quantity !== '' && (unitPrice !== '' || productId !== '');
    return (
      !mayBeSold || said.some((text) => NAMED.test(text)) || [this.#pieces, this.#piecesSinceTotal].includes(pieces)
    );
  }
}
