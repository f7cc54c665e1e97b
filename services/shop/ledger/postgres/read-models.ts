import { paymentKey } from '@tradewind/payments/provider/port.ts';
import { snapshot } from '@tradewind/upkeep/ledger/postgres/snapshot.ts';
import type { BookEntry, BookSource, PartRefundEntry, Selection } from '../sources/readers.ts';

const BOOK = `
  select order_id, amount::float8 as amount, currency, charges, refunds, floor(extract(epoch from at) * 1000)::float8 as at
  from entries where charges > 0`;
const PART_REFUNDS = 'select key, amount::float8 as amount, at::float8 as at from part_refunds where true';
/** The query for whether the table of partial refunds exists, which a provider's data may lack until it is migrated. */
const HAS_PART_REFUNDS = "select to_regclass('part_refunds') is not null as exists";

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
