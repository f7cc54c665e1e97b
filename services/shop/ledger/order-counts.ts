import type { EventOf } from '@tradewind/contracts/catalogue.ts';
import type { LedgerOrders } from './orders.ts';

/** Orders by outcome. */
export interface OrderCounts {
  placed: number;
  confirmed: number;
  cancelled: number;
  cancelledBecause: Partial<Record<EventOf<'OrderCancelled'>['data']['reason'], number>>;
  /** The number of orders whose saga has not ended. */
  inFlight: number;
  /** How many of these wait for an operator, since a compensation failed permanently. */
  parked: number;
}

/** Sums the totals of confirmed orders, in minor units by currency. */
export function sumSales(orders: LedgerOrders): Record<string, number> {
  const sales: Record<string, number> = {};
  for (const [, { outcome, total }] of orders.all())
    if (outcome === 'confirmed') sales[total.currency] = (sales[total.currency] ?? 0) + total.amount;
  return sales;
}

export function countOrders(orders: LedgerOrders): OrderCounts {
  const outcomes: OrderCounts = { placed: 0, confirmed: 0, cancelled: 0, cancelledBecause: {}, inFlight: 0, parked: 0 };
  for (const [, { placed, outcome, reason, parked }] of orders.all()) {
    if (placed > 0) outcomes.placed += 1;
    if (!outcome) outcomes.inFlight += 1;
    else outcomes[outcome] += 1;
    if (parked && !outcome) outcomes.parked += 1;
    if (outcome === 'cancelled' && reason)
      outcomes.cancelledBecause[reason] = (outcomes.cancelledBecause[reason] ?? 0) + 1;
  }
  return outcomes;
}
