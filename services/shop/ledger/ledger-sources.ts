import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { DomainEvent } from '@tradewind/contracts/catalogue.ts';
import type { Money } from '@tradewind/messages/money.ts';
import type { Level } from '@tradewind/event-store/port.ts';
import type { Log, LogRecord } from '@tradewind/log/port.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';

export const storeNames = ['orders', 'customers', 'inventory', 'payments'] as const;
export type StoreName = (typeof storeNames)[number];

/** Everything that the ledger reads: data at rest, never an answer of a service. */
export interface LedgerSources {
  stores: Record<StoreName, StoreSource>;
  log: Pick<Log, 'read' | 'ends'>;
  tasks: Pick<Tasks, 'depths' | 'deadLetters'>;
  provider: BookSource;
  orderHistory: OrderHistorySource;
  notifications: NotificationsSource;
  /** What consumer groups have parked. Default: nothing. */
  parked?: ParkedSource;
  /** Orders that clients know to be acknowledged. Called before anything is read. */
  acknowledged?: () => Iterable<string>;
}

/** One service's store. */
export interface StoreSource {
  /** The whole content as of one instant. The events of each stream come in their order. */
  read(): AsyncIterable<StoreRow>;
}

export type StoreRow =
  | { type: 'event'; envelope: Envelope }
  /** An event that waits in the outbox, so the log may not have it yet. */
  | { type: 'unpublished'; stream: string; version: number }
  /** A command or notification that waits in the outbox. */
  | { type: 'unsent'; message: Envelope }
  | { type: 'level'; level: Level }
  /** A 202 that is stored under an idempotency key. */
  | { type: 'acknowledged'; orderId: string };

/** The payment provider's own records. */
export interface BookSource {
  entries(): AsyncIterable<BookEntry>;
}
/** What happened under one idempotency key. Without a charge, no money moved. */
export interface BookEntry {
  orderId: string;
  amount: Money;
  /** How often the amount was charged, and refunded. */
  charges: number;
  refunds: number;
  /** Epoch milliseconds. */
  at: number;
}

export interface OrderHistorySource {
  /** Next offset the read model will fold, by partition of `tradewind.orders`. */
  positions(): Promise<{ partition: number; next: number }[]>;
  rows(): AsyncIterable<OrderHistoryRow>;
}
export interface OrderHistoryRow {
  orderId: string;
  status: 'placed' | 'confirmed' | 'cancelled';
  version: number;
  total: Money;
  /** Epoch milliseconds. */
  placedAt: number;
}

export interface NotificationsSource {
  rows(): AsyncIterable<NotificationRow>;
}
export interface NotificationRow {
  orderId: string;
  kind: 'order-confirmed' | 'order-cancelled';
  /** Epoch milliseconds. */
  at: number;
}

/** Parking lots of consumer groups, whose keys are orders. */
export interface ParkedSource {
  orders(): AsyncIterable<ParkedOrder>;
}
export interface ParkedOrder {
  group: string;
  orderId: string;
  records: number;
}

/** One thing that was read. `gather` decides their order. */
export type LedgerObservation =
  | { type: 'acknowledged'; orderId: string }
  /** `event` is absent when no schema knows its type. */
  | { type: 'event'; store: StoreName; envelope: Envelope; event?: DomainEvent }
  | { type: 'unpublished'; store: StoreName; stream: string; version: number }
  | { type: 'level'; level: Level }
  | { type: 'unsent'; message: Envelope }
  | { type: 'record'; record: LogRecord; event?: DomainEvent }
  | { type: 'entry'; entry: BookEntry }
  | { type: 'history-position'; partition: number; next: number }
  | { type: 'parked'; parked: ParkedOrder }
  | { type: 'history'; row: OrderHistoryRow }
  | { type: 'notifications-waiting'; messages: number }
  | { type: 'notification-dead'; message: Envelope }
  | { type: 'notification'; row: NotificationRow };

export type ObservationOf<Type extends LedgerObservation['type']> = Extract<LedgerObservation, { type: Type }>;
