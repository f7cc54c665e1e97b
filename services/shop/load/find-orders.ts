import { postgresStore } from '@tradewind/upkeep/ledger/postgres/store.ts';
import { postgresBook } from '../ledger/postgres/read-models.ts';
import type { StoredOrders } from './attempts.ts';

const PLACED = /^tradewind\.order\.placed\./;

/** Reads a run's orders from the stores. @param databases URLs by name. @param run prefix of the order ids */
export async function findOrders(databases: Record<string, string>, run: string): Promise<StoredOrders> {
  const placed = new Map<string, number>();
  const charged = new Map<string, number>();
  const count = (times: Map<string, number>, orderId: string, by: number) => {
    if (orderId.startsWith(`${run}-`)) times.set(orderId, (times.get(orderId) ?? 0) + by);
  };
  for await (const row of postgresStore(databases.orders ?? '').read())
    if (row.type === 'event' && PLACED.test(row.envelope.type))
      count(placed, String((row.envelope.data as { orderId?: unknown }).orderId), 1);
  for await (const { orderId, charges } of postgresBook(databases.provider ?? '').entries())
    count(charged, orderId, charges);
  return { placed, charged };
}
