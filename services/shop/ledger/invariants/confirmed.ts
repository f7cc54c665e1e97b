import { onceEnded, type OrderInvariant } from '../order-invariant.ts';
import type { LedgerOrder } from '../orders.ts';

/** Checks that for a confirmed order, exactly its reserved credit was used, and exactly its reserved stock was sold. */
export const confirmed: OrderInvariant = {
  name: 'confirmed-orders-used-and-sold',
  says: 'confirmation turned reserved credit into used, reserved stock into sold',
  ...onceEnded((order) => wrongCredit(order) ?? wrongStock(order), 'confirmed'),
};

function wrongCredit({ total, effects }: LedgerOrder): string | undefined {
  const { creditReserved: reserved, creditReleased: released, creditUsed: used } = effects;
  if (reserved !== total.amount || used !== total.amount || released !== 0)
    return `of its total ${total.amount}, credit of ${reserved} was reserved, ${used} used and ${released} released`;
  return effects.currencies.some((each) => each !== total.currency)
    ? `something was not in ${total.currency}`
    : undefined;
}

function wrongStock({ lines, effects }: LedgerOrder): string | undefined {
  if (effects.stockReserved !== lines) return 'the stock reserved for it is not what it ordered';
  if (effects.stockSold !== lines) return 'the stock sold to it is not what it ordered';
  return effects.stockReleased === 0 ? undefined : 'some of its stock was released';
}
