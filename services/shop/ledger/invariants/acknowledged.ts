import type { StateTable } from '@tradewind/upkeep/ledger/tables.ts';
import type { OrderInvariant } from '../order-invariant.ts';
import type { LedgerOrder, LedgerOrders } from '../orders.ts';

/**
 * Marks an order as acknowledged if this response, which is stored under an idempotency key, is a 202 for that order.
 */
export function noteResponse(orders: LedgerOrders, status: number, body: unknown): void {
  const { orderId } = (body ?? {}) as { orderId?: unknown };
  if (status === 202 && typeof orderId === 'string')
    orders.update(orderId, (order) => void (order.acknowledged = true));
}

/**
 * Checks that each acknowledged order was placed exactly once.
 * @param given the ids that clients gave to this check.
 */
export function acknowledgedExist(given: StateTable<true>): OrderInvariant {
  return {
    name: 'acknowledged-orders-exist',
    kind: 'always',
    says: 'each acknowledged order exists once',
    of: 'acknowledged orders',
    judge(order, report) {
      if (!order.acknowledged && !given.get(report.orderId)) return;
      report.count('judged');
      const problem = findProblem(order);
      if (problem) report.breach(problem);
    },
  };
}

function findProblem({ placed }: LedgerOrder): string | undefined {
  if (placed === 1) return undefined;
  return placed === 0 ? 'was acknowledged, but does not exist' : `was placed ${placed} times`;
}
