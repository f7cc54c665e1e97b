import type { AuditContext, Finding } from '@tradewind/ledger/audit.ts';
import { Breaches } from '@tradewind/ledger/breaches.ts';
import type { LedgerOrders } from '../orders.ts';

/** Checks that every effect belongs to an order that was placed. */
export class EffectsHaveOrders {
  readonly #orders: LedgerOrders;
  readonly #context: AuditContext;
  readonly #breaches = new Breaches();
  #judged = 0;

  constructor(orders: LedgerOrders, context: AuditContext) {
    this.#orders = orders;
    this.#context = context;
  }

  /** Checks one effect. A recent one may belong to an order that was placed after the store of orders was read. */
  look(orderId: string, where: string, at: () => number): void {
    this.#judged += 1;
    if (this.#orders.timesPlaced(orderId) === 0 && this.#context.predatesCheck(at()))
      this.#breaches.add(orderId, `${where} has it, but it was never placed`);
  }

  finding(): Finding {
    return {
      name: 'effects-have-an-order',
      kind: 'always',
      says: 'nothing was done for an order that was never placed',
      breaches: this.#breaches,
      judged: this.#judged,
      of: 'effects',
      inFlight: 0,
    };
  }
}
