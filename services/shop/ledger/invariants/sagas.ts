import { onceEnded, type OrderInvariant } from '../order-invariant.ts';
import type { LedgerOrder } from '../orders.ts';

/**
 * Checks that each saga ends once, with the order's outcome. Until then it is in flight, even if its compensation has
 * failed.
 */
export const sagas: OrderInvariant = {
  name: 'sagas-end',
  says: "each saga ends once, with its order's outcome",
  ...onceEnded(findProblem),
};

function findProblem(order: LedgerOrder): string | undefined {
  const { confirmed, cancelled, sagaStarted, sagaEnded } = order;
  const placed = order.placed + Number(order.lost ?? false);
  if (placed !== 1) return placed === 0 ? 'has events, but was never placed' : `was placed ${placed} times`;
  if (confirmed + cancelled > 1) return `was confirmed ${times(confirmed)} and cancelled ${times(cancelled)}`;
  if (sagaEnded > 1 || sagaStarted > 1) return `its saga started ${times(sagaStarted)} and ended ${times(sagaEnded)}`;
  return order.outcome ? findOutcomeProblem(order, order.outcome) : undefined;
}

function times(n: number): string {
  return n === 1 ? 'once' : `${n} times`;
}

function findOutcomeProblem(order: LedgerOrder, outcome: 'confirmed' | 'cancelled'): string | undefined {
  if (order.sagaStarted === 0 && !order.lost) return 'its saga ended, but never started';
  return order[outcome] === 1 ? undefined : `its saga ended ${outcome}, but the order is not ${outcome}`;
}
