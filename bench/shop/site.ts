import type { RetryingClient } from '@tradewind/client/client.ts';
import type { Workload } from '@tradewind/shop/demo/workload.ts';

/** A running shop that takes orders, whatever it is built on. */
export interface ShopSite {
  origin: string;
  token: string;
  /** The processes of the services and of the servers. Their descendants count too. */
  pids: number[];
  /** The URL with which the superuser reaches its PostgreSQL. */
  postgresUrl: string;
  /** Stores the products and the customers. */
  register(plan: Workload, client: RetryingClient): Promise<void>;
  /** Checks the books once these orders have settled. @returns what is inconsistent */
  check(orderIds: string[]): Promise<string[]>;
}
