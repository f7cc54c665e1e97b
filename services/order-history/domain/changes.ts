import type { Money } from '@tradewind/messages/money.ts';
import type { CancelReason, OrderLine, OrderStatus, SagaState } from './order-view.ts';
import type { StreamKind } from './order-stream.ts';

/** What a read model has of a stream. Only the order's stream has a `status`, and only the saga's has `saga`. */
export interface ProjectedStream {
  version: number;
  status?: OrderStatus;
  /** Epoch milliseconds. */
  placedAt?: number;
  saga?: SagaState;
}

/** By `streamKey`. A stream without events in the model is missing. */
export type ProjectedStreams = ReadonlyMap<string, ProjectedStream>;

/** The changes of a read model by a batch of events. */
export interface Changes {
  /** One for each order. */
  orders: OrderChange[];
  /** One for each stream. */
  audit: AuditChunk[];
  /** Changes of the number of orders in each status, and of sagas in each state. */
  tally: Tally;
  /** Orders that were confirmed or cancelled by these events. */
  settlements: Settlement[];
  /** Events that the model had already. */
  duplicates: number;
}

export interface Settlement {
  outcome: Exclude<OrderStatus, 'placed'>;
  /** From placed to settled. */
  ms: number;
  /** Of the event that settled it. */
  traceparent?: string | undefined;
}

export type Tally = { [Name in `order:${OrderStatus}` | `saga:${SagaState}`]?: number };

/** A missing field does not change. */
export interface OrderChange {
  orderId: string;
  order?: OrderPart;
  saga?: { version: number; state: SagaState };
  /** Epoch milliseconds. The model keeps the later one. */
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
  /** Epoch milliseconds. */
  at: number;
  /** Wire type. */
  type: string;
  id: string;
  causation: string;
  actor: string;
  summary: string;
}
