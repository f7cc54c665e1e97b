import { Breaches, type Handlers, type Invariant } from '../invariant.ts';
import type { LedgerOrders } from '../orders.ts';
import type { ReadStart } from '../read-start.ts';

/** Every effect belongs to an order that was placed. */
export class EffectsHaveOrders implements Invariant {
  readonly name = 'effects-have-an-order';
  readonly kind = 'always';
  readonly says = 'nothing was done for an order that was never placed';
  readonly #orders: LedgerOrders;
  readonly #read: ReadStart;
  readonly #breaches = new Breaches();
  #judged = 0;

  readonly on: Handlers = {
    event: ({ store, envelope, event }) => {
      if (store !== 'orders' && event && 'orderId' in event.data)
        this.#look(event.data.orderId, envelope.subject, () => Date.parse(envelope.time));
    },
    entry: ({ entry }) => {
      if (entry.charges > 0) this.#look(entry.orderId, "the provider's book", () => entry.at);
    },
    history: ({ row }) => this.#look(row.orderId, 'order-history', () => row.placedAt),
    notification: ({ row }) => this.#look(row.orderId, 'the notifications', () => row.at),
  };

  constructor(orders: LedgerOrders, read: ReadStart) {
    this.#orders = orders;
    this.#read = read;
  }

  findings() {
    return { breaches: this.#breaches, judged: this.#judged, of: 'effects', inFlight: 0 };
  }

  /** Recent effects may belong to an order that was placed after the store of orders was read. */
  #look(orderId: string, where: string, at: () => number): void {
    this.#judged += 1;
    if (!this.#orders.get(orderId)?.placed && this.#read.isAfter(at()))
      this.#breaches.add(orderId, `${where} has it, but it was never placed`);
  }
}
