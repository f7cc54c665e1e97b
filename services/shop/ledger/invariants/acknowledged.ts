import type { AuditContext, Finding } from '@tradewind/ledger/audit.ts';
import { Breaches } from '@tradewind/ledger/breaches.ts';
import type { StateTable } from '@tradewind/ledger/states.ts';
import type { LedgerOrders } from '../orders.ts';

/** Checks that each acknowledged order was placed exactly once. */
export class AcknowledgedOrders {
  readonly #orders: LedgerOrders;
  readonly #ids: StateTable<true>;

  constructor(orders: LedgerOrders, context: AuditContext) {
    this.#orders = orders;
    this.#ids = context.table();
  }

  add(orderId: string): void {
    this.#ids.set(orderId, true);
  }

  /** Takes a response that the store of orders keeps under an idempotency key. */
  addResponse(status: number, body: unknown): void {
    const { orderId } = (body ?? {}) as { orderId?: unknown };
    if (status === 202 && typeof orderId === 'string') this.add(orderId);
  }

  finding(): Finding {
    const breaches = new Breaches();
    let judged = 0;
    for (const [id] of this.#ids.entries()) {
      judged += 1;
      const placed = this.#orders.timesPlaced(id);
      if (placed !== 1)
        breaches.add(id, placed === 0 ? 'was acknowledged, but does not exist' : `was placed ${placed} times`);
    }
    const says = 'each acknowledged order exists once';
    return {
      name: 'acknowledged-orders-exist',
      kind: 'always',
      says,
      breaches,
      judged,
      of: 'acknowledged orders',
      inFlight: 0,
    };
  }
}
