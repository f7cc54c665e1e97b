import type { DomainEvent } from '@tradewind/contracts/catalogue.ts';
import { topics } from '@tradewind/contracts/topology.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import type { OrderInvariant } from '../order-invariant.ts';
import type { LedgerOrder, LedgerOrders } from '../orders.ts';
import type { HistoryProgress } from '../read-downstream.ts';
import type { OrderHistoryRow } from '../sources/readers.ts';

const statusByEvent: Partial<Record<DomainEvent['type'], OrderHistoryRow['status']>> = {
  OrderPlaced: 'placed',
  OrderConfirmed: 'confirmed',
  OrderCancelled: 'cancelled',
};

/** Folds a record of the log into its order, as order-history does. */
export function foldRecord(
  orders: LedgerOrders,
  { topic, partition, offset, envelope }: LogRecord,
  event: DomainEvent,
): void {
  const status = statusByEvent[event.type];
  if (topic !== topics.orders || !status || !('orderId' in event.data)) return;
  orders.update(event.data.orderId, (order) => {
    const { version = 0, total: before = 0 } = order.logged ?? {};
    if (envelope.streamversion !== version + 1) return;
    const total = event.type === 'OrderPlaced' ? event.data.total.amount : before;
    order.logged = { version: version + 1, status, total, partition, offset };
  });
}

/**
 * Checks that an order's row in order-history equals the fold of the log in status, version and total. It does so once
 * the saga has ended, the log has the whole order, the read model's position is past it, and no record of the order is
 * parked.
 */
export function orderHistoryMatches({ positions, parked }: HistoryProgress): OrderInvariant {
  return {
    name: 'order-history-equals-log',
    kind: 'settled',
    says: 'order-history equals the fold of the log',
    of: 'orders',
    judge(order, report) {
      // An order that a restore has lost is skipped: its row has no total, or does not exist.
      if (!order.stored || order.lost) return;
      if (parked.get(report.orderId) || !isFolded(order, positions)) return report.count('inFlight');
      report.count('judged');
      const { history = [] } = order.seen;
      for (const problem of history.flatMap((row) => findDifference(row, order) ?? [])) report.breach(problem);
      if (history.length !== 1) report.breach(history.length > 0 ? 'has several rows' : 'has no row');
    },
  };
}

type FoldedOrder = LedgerOrder & Required<Pick<LedgerOrder, 'logged'>>;

/** Whether the order is final, and the read model has read all of it. */
function isFolded(order: LedgerOrder, positions: Map<number, number>): order is FoldedOrder {
  const { outcome, logged, placed, confirmed, cancelled } = order;
  if (!outcome || logged?.version !== placed + confirmed + cancelled) return false;
  return (positions.get(logged.partition) ?? 0) > logged.offset;
}

function findDifference(
  row: Pick<OrderHistoryRow, 'status' | 'version' | 'total'>,
  { logged, total: { currency } }: FoldedOrder,
): string | undefined {
  if (row.status !== logged.status) return `the row says ${row.status}, the log ${logged.status}`;
  if (row.version !== logged.version) return `the row is at version ${row.version}, the log at ${logged.version}`;
  if (row.total.amount === logged.total && row.total.currency === currency) return undefined;
  return `the row has a total of ${row.total.amount} ${row.total.currency}, the log ${logged.total} ${currency}`;
}
