import type { Finding } from '@tradewind/upkeep/ledger/audit.ts';
import type { LedgerOrder } from './orders.ts';

/** An invariant that is judged for each order. */
export interface OrderInvariant extends Pick<Finding, 'name' | 'says' | 'kind' | 'of'> {
  judge(order: LedgerOrder, report: Report): void;
}

/** Collects the counts and breaches of one invariant for one order. */
export interface Report {
  readonly orderId: string;
  count(what: 'judged' | 'inFlight', times?: number): void;
  /** Reports a breach. @param subject the id of the thing that is wrong; by default the order. */
  breach(detail: string, subject?: string): void;
}

/**
 * Judges the orders that have ended; the others are in flight. An order that its store does not have is left out.
 * @param findProblem returns what is wrong with an order, if anything. It also sees those in flight.
 * @param outcome judges only orders that ended this way
 */
export function onceEnded(
  findProblem: (order: LedgerOrder) => string | undefined,
  outcome?: LedgerOrder['outcome'],
): Pick<OrderInvariant, 'kind' | 'of' | 'judge'> {
  return {
    kind: 'settled',
    of: outcome ? `${outcome} orders` : 'orders',
    judge(order, report) {
      if (!order.stored) return;
      if (!order.outcome) report.count('inFlight');
      if (outcome && order.outcome !== outcome) return;
      if (order.outcome) report.count('judged');
      const problem = findProblem(order);
      if (problem) report.breach(problem);
    },
  };
}
