import type { Money } from 'tradewind';
import type { CancelReason, OrderLine, OrderStatus, SagaState } from './order-view.ts';
import type { StreamKind } from './order-stream.ts';

/**
 * The state that a read model keeps for an event stream. `status` is set only for an order's own stream, and `saga`
 * only for the stream of its saga.
 */
export interface ProjectedStream {
  version: number;
  status?: OrderStatus;
  /** When the order was placed, in epoch milliseconds. */
  placedAt?: number;
  saga?: SagaState;
}

/** The projected streams by `streamKey`. A stream without events in the model is missing. */
export type ProjectedStreams = ReadonlyMap<string, ProjectedStream>;

/** The changes of a read model by a batch of events. */
export interface Changes {
  /** The changes to orders, one for each order. */
  orders: OrderChange[];
  /** The new audit trail entries, one chunk for each stream. */
  audit: AuditChunk[];
  /** Changes of the number of orders in each status, and of sagas in each state. */
  tally: Tally;
  /** Orders that were confirmed or cancelled by these events. */
  settlements: Settlement[];
  /** The number of events that the model already had. */
  duplicates: number;
}

export interface Settlement {
  outcome: Exclude<OrderStatus, 'placed'>;
  /** The time from placing the order until it was settled. */
  ms: number;
  /** The trace context of the event that settled the order. */
  traceparent?: string | undefined;
}

export type Tally = { [Name in `order:${OrderStatus}` | `saga:${SagaState}`]?: number };

/** The change to one order's view. A missing field does not change. */
export interface OrderChange {
  orderId: string;
  order?: OrderPart;
  saga?: { version: number; state: SagaState };
  /** The time of the change, in epoch milliseconds. The model keeps the later of this and its own. */
  updatedAt: number;
}

export interface OrderPart {
  version: number;
  status: OrderStatus;
  placed?: { customerId: string; lines: OrderLine[]; total: Money; at: number };
  settled?: { at: number; reason?: CancelReason; detail?: string };
}

/** Consecutive events of one stream; `first` and `last` are their versions. */
export interface AuditChunk {
  kind: StreamKind;
  orderId: string;
  first: number;
  last: number;
  entries: AuditEntry[];
}

export interface AuditEntry {
  version: number;
  /** The event's time, in epoch milliseconds. */
  at: number;
  /** The event's wire type. */
  type: string;
  id: string;
  causation: string;
  actor: string;
  /** Set if the event itself names the actor. */
  stated?: true;
  summary: string;
}
