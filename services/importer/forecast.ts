import type { Money } from '@tradewind/messages/money.ts';
import { MAX_LINES } from '@tradewind/orders/domain/order.ts';
import { amountOf, type PastOrder } from './assemble-orders.ts';
import { AS_IN_FILE, type Outcome } from './outcomes.ts';

/** The credit and stock with which the import registers new customers and products. */
export interface OpeningBalances {
  creditLimit: (currency: string) => Money;
  /** Whether a paid order frees its credit. */
  revolving?: true | undefined;
  stock: number;
}

/**
 * Predicts which orders run out of credit or stock, on a platform that knows none of the file's customers and products
 * yet.
 */
export class Forecast {
  readonly #opening: OpeningBalances;
  readonly #used = new Map<string, number>();
  readonly #sold = new Map<string, number>();

  constructor(opening: OpeningBalances) {
    this.#opening = opening;
  }

  /**
   * Predicts the outcome of an order.
   * @param order the next order that the import would place, or one part of a split order
   */
  place({ customer, lines, total: { currency }, isUndone, isGuest }: PastOrder): Outcome {
    const creditLimit = this.#opening.creditLimit(currency);
    const cancel = (reason: string): Outcome => ({ status: 'cancelled', reason, creditLimit });
    if (isUndone) return cancel(AS_IN_FILE);
    const account = `${currency} ${customer.id}`;
    const used = (this.#used.get(account) ?? 0) + amountOf(lines);
    if (used > creditLimit.amount) return cancel('credit-rejected');
    const sold = lines.map(({ product: { id }, quantity }) => [id, (this.#sold.get(id) ?? 0) + quantity] as const);
    if (sold.some(([, units]) => units > this.#opening.stock)) return cancel('stock-rejected');
    for (const [id, units] of sold) this.#sold.set(id, units);
    // A guest's credit is tracked only if a further part of the same order may follow.
    if (!this.#opening.revolving && (!isGuest || lines.length === MAX_LINES)) this.#used.set(account, used);
    return { status: 'confirmed' };
  }
}
