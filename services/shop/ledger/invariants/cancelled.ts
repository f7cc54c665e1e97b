import type { Finding } from '@tradewind/ledger/audit.ts';
import type { LedgerOrder, LedgerOrders } from '../orders.ts';

/**
 * Checks that for a cancelled order, all credit and stock was released, every payment was refunded, and nothing was
 * used or sold.
 */
export function cancelled(orders: LedgerOrders): Finding {
  return {
    name: 'cancelled-orders-hold-nothing',
    kind: 'settled',
    says: 'cancelled orders hold no credit, stock or payment',
    ...orders.check(findHeld, 'cancelled'),
  };
}

function findHeld({ effects }: LedgerOrder): string | undefined {
  const { creditReserved, creditReleased, creditUsed, stockReserved, stockReleased, stockSold, paid, refunded } =
    effects;
  const credit = creditReserved - creditReleased;
  if (credit !== 0) return `still holds credit of ${credit}`;
  if (effects.reservedTwice) return 'had credit reserved twice';
  if (creditUsed !== 0) return `used credit of ${creditUsed}`;
  if (stockReserved !== stockReleased) return 'still holds stock';
  if (stockSold !== 0) return 'was sold stock';
  const payment = paid - refunded;
  return payment === 0 ? undefined : `is still charged ${payment}`;
}
