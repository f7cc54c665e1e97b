import { onceEnded, type OrderInvariant } from '../order-invariant.ts';
import type { LedgerOrder } from '../orders.ts';

/**
 * Checks that for a cancelled order, all credit and stock was released, every payment was refunded, and nothing was
 * used or sold.
 */
export const cancelled: OrderInvariant = {
  name: 'cancelled-orders-hold-nothing',
  says: 'cancelled orders hold no credit, stock or payment',
  ...onceEnded(findHeld, 'cancelled'),
};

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
