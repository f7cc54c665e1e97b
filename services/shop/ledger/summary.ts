import type { CheckResult } from '@tradewind/upkeep/ledger/check-result.ts';
import { formatCount, formatParked } from '@tradewind/upkeep/ledger/format.ts';
import type { OrderCounts } from './order-counts.ts';

/** The result of a ledger check of the shop. The keys of parked records are order ids here. */
export interface ShopCheckResult extends CheckResult {
  orders: OrderCounts;
  /** The totals of confirmed orders, in minor units by currency. */
  sales: Record<string, number>;
  parkedRecords: (CheckResult['parkedRecords'][number] & { orders: number })[];
}

/**
 * Narrows a check's result to the shop's.
 * @throws Error if the system that was checked lacks the shop's invariants.
 */
export function asShopResult(result: CheckResult): ShopCheckResult {
  if (!('orders' in result)) throw new Error('the ledger of another system than the shop counts no orders');
  return result as ShopCheckResult;
}

export function summarize(
  { orders, sales }: Pick<ShopCheckResult, 'orders' | 'sales'>,
  { duplicatesDelivered, parkedRecords }: CheckResult,
): { lines: string[]; fields: Pick<ShopCheckResult, 'orders' | 'sales' | 'parkedRecords'> } {
  return {
    lines: [
      `${outcomes(orders)}. Duplicates delivered: ${number(duplicatesDelivered)}.`,
      ...parkedRecords.map((each) => formatParked(each, 'orders')),
    ],
    fields: { orders, sales, parkedRecords: parkedRecords.map((each) => ({ ...each, orders: each.keys })) },
  };
}

function outcomes({ placed, confirmed, cancelled, cancelledBecause, inFlight, parked }: OrderCounts): string {
  const reasons = Object.entries(cancelledBecause)
    .map(([reason, count]) => `${reason} ${number(count)}`)
    .join(', ');
  const parts = [
    `${number(confirmed)} confirmed`,
    `${number(cancelled)} cancelled${reasons ? ` (${reasons})` : ''}`,
    `${number(inFlight)} in flight${parked > 0 ? `, ${number(parked)} of them parked` : ''}`,
  ];
  return `${formatCount(placed, 'orders')}: ${parts.join(', ')}`;
}

function number(value: number): string {
  return value.toLocaleString('en-US');
}
