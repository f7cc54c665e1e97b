import { Column } from '../column.ts';
import type { BookEntry } from '../ledger-sources.ts';
import type { OrderEffects } from '../order-effects.ts';
import type { Invariant } from '../invariant.ts';
import type { LedgerOrder, LedgerOrders } from '../orders.ts';

/** The payment provider's own records equal the store of payments, and no order was charged twice. */
export class ProviderBookAgrees implements Invariant {
  readonly name = 'provider-book-agrees';
  readonly kind = 'settled';
  readonly says = "the provider's book agrees, with at most one charge per order";
  readonly #charges = new Column();
  readonly #charged = new Column();
  readonly #refunded = new Column();
  readonly #foreign = new Column();
  readonly #orders: LedgerOrders;
  readonly #effects: OrderEffects;

  readonly on = { entry: ({ entry }: { entry: BookEntry }) => this.#entry(entry) };

  constructor(orders: LedgerOrders, effects: OrderEffects) {
    this.#orders = orders;
    this.#effects = effects;
  }

  findings() {
    return this.#orders.check((order) => this.#findProblem(order));
  }

  #findProblem(order: LedgerOrder): string | undefined {
    if (this.#charges.get(order) > 1) return `was charged ${this.#charges.get(order)} times`;
    if (!order.outcome) return undefined;
    const { paid, refunded } = this.#effects;
    if (this.#charged.get(order) !== paid.get(order))
      return `the book has a charge of ${this.#charged.get(order)}, the store ${paid.get(order)}`;
    if (this.#refunded.get(order) !== refunded.get(order))
      return `the book has a refund of ${this.#refunded.get(order)}, the store ${refunded.get(order)}`;
    return this.#foreign.get(order) > 0 ? `was not charged in ${order.total.currency}` : undefined;
  }

  #entry({ orderId, amount: { amount, currency }, charges, refunds }: BookEntry): void {
    const order = this.#orders.get(orderId);
    if (!order) return;
    this.#charges.add(order, charges);
    this.#charged.add(order, amount * charges);
    this.#refunded.add(order, amount * refunds);
    if (charges > 0 && currency !== order.total.currency) this.#foreign.add(order, 1);
  }
}
