import { flag, quote } from '@tradewind/cli/spreadsheets/quote.ts';
import type { HistoryFile } from '../history-file.ts';
import type { OrderRow } from './identify-rows.ts';
import { readRoughly, type Remark } from './unread-column.ts';

/** The most products that are sampled, which is enough to detect the pattern. */
const MOST_PRODUCTS = 10_000;

/** The share of sales whose price may be proportional to the quantity by chance. */
const BY_CHANCE = 0.05;

interface Sale {
  line: number;
  quantity: string;
  unitPrice: string;
}

/** Detects that a product's prices grow with its quantity, which means that the column holds line totals. */
export class PriceGrowth {
  readonly #first = new Map<string, Sale>();
  /**
   * Counts the sales whose quantity differs from that of the product's first sale: all of them (`compared`), those
   * at the same price (`flat`), and those whose price is proportional to the quantity (`grown`).
   */
  readonly #sales = { compared: 0, flat: 0, grown: 0 };
  #example: [Sale, Sale] | undefined;

  add({ line, fields: { productId, quantity, unitPrice, lineTotal } }: OrderRow): void {
    // A row with a line total is skipped, since that is compared with the price row by row.
    if (lineTotal !== '') return;
    const first = this.#first.get(productId);
    if (first) this.#compare(first, { line, quantity, unitPrice });
    else if (this.#first.size < MOST_PRODUCTS) this.#first.set(productId, { line, quantity, unitPrice });
  }

  #compare(first: Sale, sale: Sale): void {
    if (first.quantity === sale.quantity) return;
    const times = read(sale.quantity) / read(first.quantity);
    const [before, price] = [read(first.unitPrice), read(sale.unitPrice)];
    this.#sales.compared += 1;
    if (price === before) this.#sales.flat += 1;
    else if (Math.abs(price - before * times) < 0.005 * (1 + times)) {
      this.#sales.grown += 1;
      this.#example ??= [first, sale];
    }
  }

  /**
   * Returns a remark if prices grow with quantities. It does not stop the import if the user has named the price
   * column.
   */
  remark({ names, own }: HistoryFile): Remark | undefined {
    const [column] = names.unitPrice ?? [];
    const { compared, flat, grown } = this.#sales;
    if (grown <= Math.max(flat, compared * BY_CHANCE) || !this.#example || column === undefined) return undefined;
    const sales = this.#example.map(
      ({ line, quantity, unitPrice }) => `${quote(unitPrice)} for ${quote(quantity)} on line ${line}`,
    );
    const isQuestion = own.unitPrice === undefined;
    const cures = [
      `${flag('--column', 'lineTotal', column)} reads it as the total of the line`,
      ...(isQuestion ? [`${flag('--column', 'unitPrice', column)} as the price of a piece`] : []),
    ];
    const text = `column ${quote(column)} grows with the quantity of a product: ${sales.join(', ')}; ${cures.join(', ')}`;
    return { column, text, isQuestion };
  }
}

function read(text: string): number {
  return readRoughly(text) ?? NaN;
}
