import { topics } from '@tradewind/contracts/topology.ts';
import type {
  BookEntry,
  BookSource,
  NotificationRow,
  NotificationsSource,
  OrderHistoryRow,
  OrderHistorySource,
  PartRefundEntry,
} from '../sources/readers.ts';
import { snapshot } from '@tradewind/ledger/postgres/snapshot.ts';

const BOOK = `
  select order_id, amount::float8 as amount, currency, charges, refunds, floor(extract(epoch from at) * 1000)::float8 as at
  from entries where charges > 0 order by key`;
const PART_REFUNDS = 'select key, amount::float8 as amount, at::float8 as at from part_refunds order by key';
/** The query for whether the table of partial refunds exists, which a provider of release 0.2.0 lacks. */
const HAS_PART_REFUNDS = "select to_regclass('part_refunds') is not null as exists";
const POSITIONS = `select partition, next::float8 as next from live.positions where topic = '${topics.orders}'`;
const ORDERS = `
  select order_id, status, version, amount::float8 as amount, currency, placed_at::float8 as placed_at
  from live.orders where status is not null order by order_id`;

/** Opens the simulated payment provider's own records as a source for the ledger. */
export function postgresBook(url: string): BookSource {
  return {
    entries: () =>
      snapshot(url, async function* (from): AsyncIterable<BookEntry> {
        for await (const row of from.rows<
          { order_id: string; amount: number; currency: string } & Omit<BookEntry, 'orderId' | 'amount'>
        >(BOOK)) {
          const { order_id: orderId, amount, currency, charges, refunds, at } = row;
          yield { orderId, amount: { amount, currency }, charges, refunds, at };
        }
      }),
    partRefunds: () =>
      snapshot(url, async function* (from): AsyncIterable<PartRefundEntry> {
        let exists = false;
        for await (const row of from.rows<{ exists: boolean }>(HAS_PART_REFUNDS)) ({ exists } = row);
        if (exists) yield* from.rows<PartRefundEntry>(PART_REFUNDS);
      }),
  };
}

interface OrderRow {
  order_id: string;
  status: OrderHistoryRow['status'];
  version: number;
  amount: number;
  currency: string;
  placed_at: number;
}

/** Opens the read model's live tables as a source for the ledger. A rebuild replaces them in one transaction. */
export function postgresOrderHistory(url: string): OrderHistorySource {
  return {
    async positions() {
      const positions: { partition: number; next: number }[] = [];
      for await (const position of snapshot(url, (from) => from.rows<{ partition: number; next: number }>(POSITIONS)))
        positions.push(position);
      return positions;
    },
    rows: () =>
      snapshot(url, async function* (from): AsyncIterable<OrderHistoryRow> {
        for await (const {
          order_id: orderId,
          status,
          version,
          amount,
          currency,
          placed_at: placedAt,
        } of from.rows<OrderRow>(ORDERS))
          yield { orderId, status, version, total: { amount, currency }, placedAt };
      }),
  };
}

const NOTIFICATIONS = 'select order_id as "orderId", kind, at::float8 as at from notifications order by order_id, kind';

export function postgresNotifications(url: string): NotificationsSource {
  return { rows: () => snapshot(url, (from) => from.rows<NotificationRow & Record<string, unknown>>(NOTIFICATIONS)) };
}
