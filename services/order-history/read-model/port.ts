import type { AuditChunk } from '../domain/changes.ts';
import type { OrderStatus, OrderView } from '../domain/order-view.ts';
import type { Generations } from './generations.ts';
import type { Counts, Position, Projection } from './projection.ts';

/**
 * The port to the read model of orders, which is folded from the log. A read sees complete batches of one generation.
 */
export interface ReadModel extends Projection {
  order(orderId: string): Promise<OrderView | undefined>;

  /** Lists orders after `cursor`, newest first by (placedAt, orderId). New orders do not shift the pages. */
  list(filter: OrderFilter, cursor: OrderCursor | undefined, limit: number): Promise<OrderPage>;

  /** The order's audit trail, unordered. */
  audit(orderId: string): Promise<AuditChunk[]>;

  counts(): Promise<Counts>;

  /** Positions of all partitions, by topic and partition. */
  positions(): Promise<Position[]>;

  /** Access to the other generations, for rebuilds. */
  readonly generations: Generations;

  /** Rejects with `store-unavailable` when the database does not answer. */
  ping(): Promise<void>;
  close(): Promise<void>;
}

export interface OrderFilter {
  customerId?: string;
  status?: OrderStatus;
  /** Exclusive bounds on when an order was placed, in epoch milliseconds. */
  placedAfter?: number;
  placedBefore?: number;
}

/** A pagination cursor, which identifies the last order of a page. */
export interface OrderCursor {
  placedAt: number;
  orderId: string;
}

/** One page of orders. `next` is missing on the last page. */
export interface OrderPage {
  orders: OrderView[];
  next?: OrderCursor;
}
