import type { DomainEvent } from '@tradewind/contracts/catalogue.ts';
import type { Money } from '@tradewind/messages/money.ts';
import { Column } from './column.ts';
import type { Handlers } from './invariant.ts';
import { digestLines, addDigests } from './lines-digest.ts';
import type { LedgerOrder, LedgerOrders } from './orders.ts';

/** What customers, inventory and payments did for each order: sums of money, digests of lines. */
export class OrderEffects {
  readonly creditReserved = new Column();
  readonly creditReleased = new Column();
  readonly creditUsed = new Column();
  readonly stockReserved = new Column();
  readonly stockReleased = new Column();
  readonly stockSold = new Column();
  /** How often a payment was taken. */
  readonly payments = new Column();
  readonly paid = new Column();
  readonly refunded = new Column();
  /** How many amounts were in another currency than the order. */
  readonly foreign = new Column();
  readonly #orders: LedgerOrders;

  readonly on: Handlers = {
    event: ({ store, event }) => {
      if (store === 'orders' || !event || !('orderId' in event.data)) return;
      const order = this.#orders.get(event.data.orderId);
      if (order) this.#take(order, event);
    },
  };

  constructor(orders: LedgerOrders) {
    this.#orders = orders;
  }

  #take(order: LedgerOrder, event: DomainEvent): void {
    switch (event.type) {
      case 'CreditReserved':
        return this.#money(this.creditReserved, order, event.data.amount);
      case 'CreditReleased':
        return this.#money(this.creditReleased, order, event.data.amount);
      case 'CreditUsed':
        return this.#money(this.creditUsed, order, event.data.amount);
      case 'StockReserved':
        return addLines(this.stockReserved, order, event.data.lines);
      case 'StockReleased':
        return addLines(this.stockReleased, order, event.data.lines);
      case 'StockSold':
        return addLines(this.stockSold, order, event.data.lines);
      case 'PaymentTaken':
        this.payments.add(order, 1);
        return this.#money(this.paid, order, event.data.amount);
      case 'PaymentRefunded':
        return this.#money(this.refunded, order, event.data.amount);
      default:
    }
  }

  #money(column: Column, order: LedgerOrder, { amount, currency }: Money): void {
    column.add(order, amount);
    if (amount > 0 && currency !== order.total.currency) this.foreign.add(order, 1);
  }
}

function addLines(column: Column, order: LedgerOrder, more: { productId: string; quantity: number }[]): void {
  column.set(order, addDigests(column.get(order), digestLines(more)));
}
