import type { DomainEvent } from '@tradewind/contracts/catalogue.ts';
import { consumerGroups, topics } from '@tradewind/contracts/topology.ts';
import type { Finding } from '@tradewind/ledger/audit.ts';
import { Breaches } from '@tradewind/ledger/breaches.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import type { LedgerOrder, LedgerOrders } from '../orders.ts';
import type { Reading } from '../reading.ts';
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
export async function orderHistoryMatches({ orderHistory, orders, effects, context }: Reading): Promise<Finding> {
  const positions = new Map((await orderHistory.positions()).map(({ partition, next }) => [partition, next]));
  // Parked records are read between positions and rows: one parked later had not been passed yet, and one redriven
  // later is in flight.
  for await (const { group, key, state } of context.setAside())
    if (group === consumerGroups.history && state === 'parked')
      orders.update(key, (order) => void (order.historyParked = true));
  const tally = { breaches: new Breaches(), judged: 0, of: 'orders', inFlight: 0 };
  for await (const row of orderHistory.rows()) {
    effects.look(row.orderId, 'order-history', () => row.placedAt);
    orders.update(row.orderId, (order) => {
      order.historyRows = (order.historyRows ?? 0) + 1;
      const problem = isFolded(order, positions) ? findDifference(row, order) : undefined;
      if (problem) tally.breaches.add(row.orderId, problem);
    });
  }
  for (const [id, order] of orders.all()) {
    const folded = isFolded(order, positions);
    tally[folded ? 'judged' : 'inFlight'] += 1;
    if (folded && order.historyRows !== 1)
      tally.breaches.add(id, order.historyRows ? 'has several rows' : 'has no row');
  }
  return {
    name: 'order-history-equals-log',
    kind: 'settled',
    says: 'order-history equals the fold of the log',
    ...tally,
  };
}

type FoldedOrder = LedgerOrder & Required<Pick<LedgerOrder, 'logged'>>;

/** Whether the order is final, and the read model has read all of it. */
function isFolded(order: LedgerOrder, positions: Map<number, number>): order is FoldedOrder {
  const { historyParked, outcome, logged, placed, confirmed, cancelled } = order;
  if (historyParked || !outcome || logged?.version !== placed + confirmed + cancelled) return false;
  return (positions.get(logged.partition) ?? 0) > logged.offset;
}

function findDifference(row: OrderHistoryRow, { logged, total: { currency } }: FoldedOrder): string | undefined {
  if (row.status !== logged.status) return `the row says ${row.status}, the log ${logged.status}`;
  if (row.version !== logged.version) return `the row is at version ${row.version}, the log at ${logged.version}`;
  if (row.total.amount === logged.total && row.total.currency === currency) return undefined;
  return `the row has a total of ${row.total.amount} ${row.total.currency}, the log ${logged.total} ${currency}`;
}
