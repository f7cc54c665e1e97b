import type { Finding } from '@tradewind/ledger/audit.ts';
import type { LedgerOrder, LedgerOrders } from '../orders.ts';

/**
 * Checks that a confirmed order was paid once and in full, and that all payments add up to the totals of confirmed
 * orders plus refunds.
 */
export function paymentsMatch(orders: LedgerOrders): Finding {
  const due = new Map<string, number>();
  const tally = orders.check((order) => {
    const { outcome, total, effects } = order;
    if (!outcome) return undefined;
    const owed = outcome === 'confirmed' ? total.amount : 0;
    due.set(total.currency, (due.get(total.currency) ?? 0) + owed + effects.refunded - effects.paid);
    return findProblem(order);
  });
  for (const [currency, difference] of due)
    if (difference !== 0)
      tally.breaches.add(
        'payments',
        `payments taken are ${difference} ${currency} short of confirmed totals plus refunds`,
      );
  const says = 'payments taken = confirmed totals + refunds, at most one per order';
  return { name: 'payments-match-orders', kind: 'settled', says, ...tally };
}

function findProblem({ outcome, total, effects: { payments, paid, refunded } }: LedgerOrder): string | undefined {
  if (payments > 1) return `was paid ${payments} times`;
  if (outcome === 'cancelled' || (payments === 1 && paid - refunded === total.amount)) return undefined;
  return `its total is ${total.amount}, but ${paid} was paid and ${refunded} refunded`;
}
