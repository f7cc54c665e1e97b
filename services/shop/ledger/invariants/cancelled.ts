import type { OrderEffects } from '../order-effects.ts';
import type { Invariant } from '../invariant.ts';
import type { LedgerOrder, LedgerOrders } from '../orders.ts';

/** For a cancelled order, all credit and stock was released, every payment was refunded, and nothing was used or sold. */
export function cancelled(orders: LedgerOrders, effects: OrderEffects): Invariant {
  return {
    name: 'cancelled-orders-hold-nothing',
    kind: 'settled',
    says: 'cancelled orders hold no credit, stock or payment',
    on: {},
    findings: () => orders.check((order) => findHeld(order, effects), 'cancelled'),
  };
}

function findHeld(order: LedgerOrder, effects: OrderEffects): string | undefined {
  const { creditReserved, creditReleased, creditUsed, stockReserved, stockReleased, stockSold, paid, refunded } =
    effects;
  const credit = creditReserved.get(order) - creditReleased.get(order);
  if (credit !== 0) return `still holds credit of ${credit}`;
  if (creditUsed.get(order) !== 0) return `used credit of ${creditUsed.get(order)}`;
  if (stockReserved.get(order) !== stockReleased.get(order)) return 'still holds stock';
  if (stockSold.get(order) !== 0) return 'was sold stock';
  const payment = paid.get(order) - refunded.get(order);
  return payment === 0 ? undefined : `is still charged ${payment}`;
}
