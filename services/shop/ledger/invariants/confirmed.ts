import type { OrderEffects } from '../order-effects.ts';
import type { Invariant } from '../invariant.ts';
import type { LedgerOrder, LedgerOrders } from '../orders.ts';

/** For a confirmed order, exactly its reserved credit was used, and exactly its reserved stock was sold. */
export function confirmed(orders: LedgerOrders, effects: OrderEffects): Invariant {
  return {
    name: 'confirmed-orders-used-and-sold',
    kind: 'settled',
    says: 'confirmation turned reserved credit into used, reserved stock into sold',
    on: {},
    findings: () => orders.check((order) => wrongCredit(order, effects) ?? wrongStock(order, effects), 'confirmed'),
  };
}

function wrongCredit(
  order: LedgerOrder,
  { creditReserved, creditReleased, creditUsed, foreign }: OrderEffects,
): string | undefined {
  const [reserved, released, used] = [creditReserved.get(order), creditReleased.get(order), creditUsed.get(order)];
  const { amount } = order.total;
  if (reserved !== amount || used !== amount || released !== 0)
    return `of its total ${amount}, credit of ${reserved} was reserved, ${used} used and ${released} released`;
  return foreign.get(order) > 0 ? `something was not in ${order.total.currency}` : undefined;
}

function wrongStock(order: LedgerOrder, { stockReserved, stockReleased, stockSold }: OrderEffects): string | undefined {
  if (stockReserved.get(order) !== order.lines) return 'the stock reserved for it is not what it ordered';
  if (stockSold.get(order) !== order.lines) return 'the stock sold to it is not what it ordered';
  return stockReleased.get(order) === 0 ? undefined : 'some of its stock was released';
}
