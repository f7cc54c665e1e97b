import { splitRefundId, toRefundId } from '@tradewind/contracts/ids.ts';
import { refundKey } from '@tradewind/payments/provider/port.ts';
import type { AuditContext } from '@tradewind/upkeep/ledger/audit.ts';
import type { Downstream, LedgerOrders } from './orders.ts';
import type { BookSource, NotificationRow, Selection, ShopReaders } from './sources/readers.ts';

const ORDERS_A_QUERY = 2_000;

export interface Reading extends Omit<ShopReaders, 'provider'> {
  /** Absent if the system has a provider of its own, whose records the ledger cannot read. */
  provider: BookSource | undefined;
  orders: LedgerOrders;
  context: AuditContext;
}

/** Reads one of the shop's own tables, whose rows each belong to an order. */
type Rows<Row> = (selection?: Selection) => AsyncIterable<Row & { orderId: string }>;

/** Reads the current rows of notifications and the provider's records into the orders to be judged. */
export async function readDownstream(reading: Reading): Promise<void> {
  const { notifications, provider, context } = reading;
  if (context.continuedSince !== undefined) await prepareContinued(reading, context.continuedSince);
  await take(reading, notifications.rows, addNotification);
  if (!provider) return;
  await take(reading, provider.entries, (seen, { amount, charges, refunds, at }) => {
    if (charges > 0) seen.effects.push(["the provider's book", at]);
    (seen.book ??= []).push({ amount, charges, refunds });
  });
  await take(reading, partRefundsOf(provider), (seen, { refundId, amount, at }) => {
    refundIn(seen, refundId, at).book += amount;
  });
}

/**
 * Prepares a check that continues from a checkpoint: marks the orders that have new rows, so that they are judged
 * again. The rows of all marked orders are then read again.
 */
async function prepareContinued({ orders, notifications, provider }: Reading, since: number): Promise<void> {
  const book = provider ? [provider.entries, partRefundsOf(provider)] : [];
  for (const rows of [notifications.rows, ...book])
    for await (const { orderId } of rows({ since })) orders.reopen(orderId);
  await orders.forgetDownstream();
}

/**
 * Adds a table's rows to their orders. A check that continues from a checkpoint reads only the rows of the orders that
 * it must judge.
 */
async function take<Row>(
  { orders, context }: Reading,
  rows: Rows<Row>,
  add: (seen: Downstream, row: Row & { orderId: string }) => void,
): Promise<void> {
  const batches = context.continuedSince === undefined ? [undefined] : orders.dueIds(ORDERS_A_QUERY);
  for await (const orderIds of batches) {
    const wanted = orderIds && new Set(orderIds);
    for await (const row of rows(orderIds && { orderIds }))
      if (wanted?.has(row.orderId) ?? true) orders.update(row.orderId, ({ seen }) => add(seen, row));
  }
}

function partRefundsOf(provider: BookSource): Rows<{ refundId: string; amount: number; at: number }> {
  return async function* (selection) {
    for await (const { key, amount, at } of provider.partRefunds(selection)) {
      const refundId = key.slice(refundKey('').length);
      yield { orderId: splitRefundId(refundId).orderId, refundId, amount, at };
    }
  };
}

function addNotification(seen: Downstream, { orderId, kind, at }: NotificationRow): void {
  seen.effects.push(['the notifications', at]);
  if (kind === 'order-confirmed') seen.toldConfirmed = (seen.toldConfirmed ?? 0) + 1;
  else if (kind === 'order-cancelled') seen.toldCancelled = (seen.toldCancelled ?? 0) + 1;
  else refundIn(seen, toRefundId(orderId, Number(kind.split('~')[1])), at).notifications += 1;
}

function refundIn(seen: Downstream, refundId: string, at: number) {
  return ((seen.refunds ??= {})[refundId] ??= { book: 0, notifications: 0, at });
}
