import { topics } from '@tradewind/contracts/topology.ts';
import type {
  BookEntry,
  BookSource,
  OrderHistoryRow,
  OrderHistorySource,
  PartRefundEntry,
  Selection,
} from '../sources/readers.ts';
import { paymentKey } from '@tradewind/payments/provider/port.ts';
import { snapshot } from '@tradewind/ledger/postgres/snapshot.ts';

const BOOK = `
  select order_id, amount::float8 as amount, currency, charges, refunds, floor(extract(epoch from at) * 1000)::float8 as at
  from entries where charges > 0`;
const PART_REFUNDS = 'select key, amount::float8 as amount, at::float8 as at from part_refunds where true';
/** The query for whether the table of partial refunds exists, which a provider's data may lack until it is migrated. */
const HAS_PART_REFUNDS = "select to_regclass('part_refunds') is not null as exists";
const POSITIONS = `select partition, next::float8 as next from live.positions where topic = '${topics.orders}'`;
const ORDERS = `
  select order_id, status, version, amount::float8 as amount, currency, placed_at::float8 as placed_at
  from live.orders where status is not null`;

/** Opens the simulated payment provider's own records as a source for the ledger. */
export function postgresBook(url: string): BookSource {
  return {
    entries: (selection) =>
      snapshot(url, async function* (from): AsyncIterable<BookEntry> {
        for await (const row of from.rows<
          { order_id: string; amount: number; currency: string } & Omit<BookEntry, 'orderId' | 'amount'>
        >(...narrow(BOOK, selection, { since: 'at >= to_timestamp($1::float8 / 1000)', order: 'key' }))) {
          const { order_id: orderId, amount, currency, charges, refunds, at } = row;
          yield { orderId, amount: { amount, currency }, charges, refunds, at };
        }
      }),
    partRefunds: (selection) =>
      snapshot(url, async function* (from): AsyncIterable<PartRefundEntry> {
        let exists = false;
        for await (const row of from.rows<{ exists: boolean }>(HAS_PART_REFUNDS)) ({ exists } = row);
        const ofCharges =
          selection && 'orderIds' in selection ? { orderIds: selection.orderIds.map(paymentKey) } : selection;
        if (exists)
          yield* from.rows<PartRefundEntry>(...narrow(PART_REFUNDS, ofCharges, { id: 'charge_key', order: 'key' }));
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
    rows: (selection) =>
      snapshot(url, async function* (from): AsyncIterable<OrderHistoryRow> {
        for await (const {
          order_id: orderId,
          status,
          version,
          amount,
          currency,
          placed_at: placedAt,
        } of from.rows<OrderRow>(...narrow(ORDERS, selection, { since: 'placed_at >= $1', order: 'order_id' })))
          yield { orderId, status, version, total: { amount, currency }, placedAt };
      }),
  };
}

/**
 * Adds the selection's condition to a query that ends in a `where` clause, and returns it with its parameters. Without
 * a selection, it adds `order by` instead.
 */
function narrow(
  query: string,
  selection: Selection | undefined,
  { id = 'order_id', since = 'at >= $1', order }: { id?: string; since?: string; order: string },
): [query: string, values: unknown[]] {
  if (!selection) return [`${query} order by ${order}`, []];
  return 'since' in selection
    ? [`${query} and ${since}`, [selection.since]]
    : [`${query} and ${id} = any($1)`, [selection.orderIds]];
}
