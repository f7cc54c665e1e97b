import type { EventOf } from '@tradewind/contracts/catalogue.ts';
import type { Counts } from '@tradewind/upkeep/ledger/tables.ts';
import type { LedgerOrder } from './orders.ts';

const SALES = 'sales in ';
const BECAUSE = 'cancelled because ';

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

/** Returns what one order adds to the counts of the report. */
export function countOrder({ stored, placed, outcome, reason, parked, total }: LedgerOrder): Counts {
  if (!stored) return {};
  const counts: Counts = { placed: Math.min(placed, 1), [outcome ?? 'inFlight']: 1 };
  if (parked && !outcome) counts.parked = 1;
  if (outcome === 'confirmed') counts[SALES + total.currency] = total.amount;
  if (outcome === 'cancelled' && reason) counts[BECAUSE + reason] = 1;
  return counts;
}

export function toOrderCounts(sums: Counts): OrderCounts {
  const { placed = 0, confirmed = 0, cancelled = 0, inFlight = 0, parked = 0 } = sums;
  return { placed, confirmed, cancelled, cancelledBecause: withPrefix(sums, BECAUSE), inFlight, parked };
}

/** Returns the totals of confirmed orders, in minor units by currency. */
export function toSales(sums: Counts): Record<string, number> {
  return withPrefix(sums, SALES);
}

function withPrefix(sums: Counts, prefix: string): Record<string, number> {
  return Object.fromEntries(
    Object.entries(sums).flatMap(([name, sum]) =>
      sum && name.startsWith(prefix) ? [[name.slice(prefix.length), sum]] : [],
    ),
  );
}
