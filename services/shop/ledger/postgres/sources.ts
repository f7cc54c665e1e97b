import type { LedgerSources } from '../ledger-sources.ts';
import { postgresBook, postgresNotifications, postgresOrderHistory, postgresParked } from './read-models.ts';
import { postgresStore } from './store.ts';

/** URL of each database, by name. */
export type LedgerDatabases = Record<
  'orders' | 'customers' | 'inventory' | 'payments' | 'provider' | 'order_history' | 'notifications',
  string
>;

/** Reads the tables on read-only connections; log and tasks through their ports. */
export function postgresSources(
  databases: LedgerDatabases,
  brokers: Pick<LedgerSources, 'log' | 'tasks'>,
): LedgerSources {
  return {
    ...brokers,
    stores: {
      orders: postgresStore(databases.orders),
      customers: postgresStore(databases.customers),
      inventory: postgresStore(databases.inventory),
      payments: postgresStore(databases.payments),
    },
    provider: postgresBook(databases.provider),
    orderHistory: postgresOrderHistory(databases.order_history),
    notifications: postgresNotifications(databases.notifications),
    parked: postgresParked([databases.orders, databases.order_history]),
  };
}
